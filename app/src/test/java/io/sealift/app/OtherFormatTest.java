package io.sealift.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.cli.CliRun;
import io.sealift.model.digest.Hashes;
import io.sealift.runtime.file.DataFormat;
import io.sealift.security.signature.TextSigner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each entrance refuses data of an unknown format with one line, and changes no file. */
@Tag("gate")
class OtherFormatTest {
  /** The files by which a command recognizes that format. */
  private static final Map<String, String> OTHER_FILES =
      Map.of(
          "journal.generation",
          "3:7\n",
          "meta.properties",
          "version=1\n",
          "store.json",
          "{\"format\":3,\"region\":\"north\",\"storeId\":\"st-1\",\"clusterId\":\"cl-1\"}",
          "manifest.json",
          "{\"manifest\":{\"format\":\"sealift-manifest\",\"version\":3,\"region\":\"north\"");

  private static final String TOKEN = "sl1." + "a".repeat(43) + "." + "b".repeat(24);

  @TempDir private Path other;

  private void create(String name) throws IOException {
    Path file = other.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, OTHER_FILES.getOrDefault(file.getFileName().toString(), ""));
  }

  private Map<Path, String> tree() throws IOException {
    Map<Path, String> all = new TreeMap<>();
    try (Stream<Path> files = Files.walk(other)) {
      for (Path file : files.toList()) {
        all.put(file, Files.getLastModifiedTime(file) + " " + Files.size(file));
      }
    }
    return all;
  }

  private void assertRefused(String command, String subject) throws IOException {
    Map<Path, String> before = tree();

    CliRun run =
        Program.withInput(
            Map.of(),
            SavedHeadOffice.KEY.text(),
            command.replace("DIR", other.toString()).split(" ", -1));

    assertThat(run.err())
        .hasLineCount(1)
        .startsWith("sealift: " + subject.replace("DIR", other.toString()))
        .contains("has a newer data format (3, not 2), and was not changed: use the release");
    assertThat(run.exitCode()).isEqualTo(4);
    assertThat(tree()).isEqualTo(before);
  }

  @Test
  void aTrialIsNeitherStartedNorRestored() throws IOException {
    SavedHeadOffice.write(other.resolve("backups"), Map.of());
    create("regions/north/coordinator/journal.generation");

    assertRefused("up --dir DIR", "the cluster in DIR");
    assertRefused("restore DIR/backups --recovery-key - --dir DIR", "the cluster in DIR");
  }

  @ParameterizedTest
  @ValueSource(strings = {"store.json", "snapshots/s-1/manifest.json"})
  void aNewTrialDoesNotTakeSuchAStore(String file) throws IOException {
    create("regions/north/store/" + file);

    assertRefused("up --dir DIR", "the store DIR/regions/north/store");
  }

  @ParameterizedTest
  @CsvSource({
    "coordinator/journal.generation, the cluster in DIR/coordinator",
    "store/store.json, the store DIR/store",
    "store/snapshots/s-1/manifest.json, the store DIR/store"
  })
  void aServerIsNotSetUpOverSuchData(String file, String subject) throws IOException {
    create(file);

    assertRefused("server init --host localhost --region north --dir DIR", subject);
  }

  @Test
  void aSiteDoesNotJoinWithSuchAStore() throws IOException {
    create("store/store.json");

    assertRefused(
        "join https://localhost:1 --dir DIR --force --token " + TOKEN, "the store DIR/store");
  }

  @Test
  void suchABackupIsNotRestored() throws IOException {
    Path saved =
        SavedHeadOffice.write(Files.createDirectories(other.resolve("backups/journal")), Map.of());
    byte[] signed = Arrays.copyOf(Files.readAllBytes(saved), (int) Files.size(saved) - 64);
    signed[4] = 3;
    String signature =
        new TextSigner(
                List.of(HexFormat.of().parseHex(SavedHeadOffice.KEY.headOfficeSigner().secret())))
            .sign("sealift/1/backup", Hashes.sha256Hex(signed));
    Files.write(saved, signed);
    Files.write(saved, Base64.getDecoder().decode(signature), StandardOpenOption.APPEND);

    assertRefused(
        "restore DIR/backups/journal --recovery-key - --dir DIR/new",
        "the backup DIR/backups/journal");
  }

  @Test
  void theBrokerDoesNotStartOnSuchStorage() throws IOException {
    create("data/meta.properties");
    create("data/sealift-format-3");
    Map<Path, String> before = tree();

    assertThatThrownBy(() -> new EmbeddedKafka(other, 0).close())
        .hasCauseInstanceOf(DataFormat.OtherFormatException.class);
    assertThat(tree()).isEqualTo(before);
  }

  @Test
  void theBrokersStorageNamesTheReleaseThatItNeeds() throws IOException {
    create("data/meta.properties");
    create("data/sealift-format-3-99.0.0");

    assertThatThrownBy(() -> new EmbeddedKafka(other, 0).close())
        .cause()
        .hasMessageContaining("needs Sealift 99.0.0");
  }
}
