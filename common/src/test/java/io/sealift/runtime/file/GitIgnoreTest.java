package io.sealift.runtime.file;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GitIgnoreTest {
  @TempDir Path repository;

  @ParameterizedTest
  @CsvSource({
    "own, true, ''",
    "., touch work, work",
    "shared, touch work, shared/work",
    "shared, touch work old; printf old >.gitignore, shared/.gitignore shared/work"
  })
  void gitAddsTheUsersFilesAndNoSecret(String name, String usersWork, String added)
      throws Exception {
    requirePrograms("git");
    shell(
        "git init -q; mkdir -p %1$s/tls; cd %1$s; touch tls/key; %2$s".formatted(name, usersWork));
    Path directory = repository.resolve(name);

    GitIgnore.add(directory, List.of("tls", "client.env"));
    String rules = Files.readString(directory.resolve(".gitignore"));
    Files.createFile(directory.resolve("client.env"));
    GitIgnore.add(directory, List.of("tls", "client.env"));

    assertThat(shell("git add -A; git ls-files | xargs").strip()).isEqualTo(added);
    assertThat(directory.resolve(".gitignore")).hasContent(rules);
  }

  private String shell(String script) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-ec", script).directory(repository.toFile()).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).isZero();
    return output;
  }
}
