package io.sealift.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BillOfMaterialsTest {
  private static final String LIST =
      """
      Component: org.example
      Jars: packer
      Licence: MIT
      Native: libpack in packer,
        under 0BSD; Copyright Somebody

      Text of: MIT

      Text of: 0BSD
      """;

  @TempDir Path directory;
  private Path bom;

  @BeforeEach
  void build() throws IOException {
    bom =
        Files.writeString(
            directory.resolve("bom.json"),
            """
            {"components": [{"group": "org.example", "name": "packer",
              "licenses": [{"license": {"id": "EPL-2.0"}}, {"license": {"id": "MIT"}}]}]}
            """);
    try (ZipOutputStream jar =
        new ZipOutputStream(Files.newOutputStream(directory.resolve("packer-1.0.jar")))) {
      jar.putNextEntry(new ZipEntry("linux/libpack.so"));
    }
  }

  @Test
  void licencesAndNativeCodeComeFromTheList() throws IOException {
    JsonNode library = run("libraries", LIST).get(0);

    assertThat(library.findValuesAsText("name")).containsExactly("packer", "libpack");
    assertThat(library.findValuesAsText("expression")).containsExactly("MIT", "0BSD");
    assertThat(library.toString()).doesNotContain("EPL");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          org.example   | org.other     | org.example:packer is in the program, but not in the list
          Jars:         | Jars: gone    | gone is in the list, but not in the program
          Licence: MIT  | Licence: 0BSD | packer is under EPL-2.0 or MIT, not 0BSD
          Text of: 0BSD | Text of: ISC  | org.example needs the text of 0BSD
          Native:       | Contains:     | packer has native code that is not in the list
          """)
  void wrongListFailsTheBuild(String right, String wrong, String message) {
    assertThatThrownBy(() -> run("libraries", LIST.replace(right, wrong)))
        .hasMessageContaining(message);
    assertThat(bom).doesNotExist();
  }

  @Test
  void jarThatMavenDoesNotKnowFailsTheBuild() throws IOException {
    Files.copy(directory.resolve("packer-1.0.jar"), directory.resolve("stray-2.jar"));

    assertThatThrownBy(() -> run("libraries", LIST))
        .hasMessageContaining("stray-2.jar is in the program, but not in the list");
  }

  @Test
  void runtimeIsTheRunningJava() throws IOException {
    JsonNode runtime =
        run("runtime", Files.readString(Path.of("../deploy/dist/THIRD-PARTY.txt"))).get(1);

    assertThat(runtime.path("version").asText()).isEqualTo(Runtime.version().toString());
    assertThat(runtime.findValuesAsText("expression"))
        .containsExactly("GPL-2.0-only WITH Classpath-exception-2.0");
  }

  private JsonNode run(String step, String text) throws IOException {
    Path list = Files.writeString(directory.resolve("list"), text);
    BillOfMaterials.main(
        new String[] {step, list.toString(), bom.toString(), directory.toString()});
    return new ObjectMapper().readTree(Files.readString(bom)).path("components");
  }
}
