package io.sealift.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.cli.CliRun;
import io.sealift.file.DataFormat;
import io.sealift.site.broker.EmbeddedKafka;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each entrance refuses data of format 1 with one line, and changes no file. */
class OlderFormatTest {
  /** The files by which a command recognizes that format. */
  private static final Map<String, String> OLD_FILES =
      Map.of(
          "journal.generation",
          "7\n",
          "2026-03-01T00-30-00Z.backup",
          "SLBK\1",
          "meta.properties",
          "version=1\n",
          "store.json",
          "{\"region\":\"north\",\"storeId\":\"st-1\",\"clusterId\":\"cl-1\"}",
          "manifest.json",
          "{\"manifest\":{\"format\":\"sealift-manifest\",\"version\":1,\"region\":\"north\"");

  private static final String TOKEN = "sl1." + "a".repeat(43) + "." + "b".repeat(24);

  @TempDir private Path old;

  private void create(String name) throws IOException {
    Path file = old.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, OLD_FILES.getOrDefault(file.getFileName().toString(), ""));
  }

  private Map<Path, String> tree() throws IOException {
    Map<Path, String> all = new TreeMap<>();
    try (Stream<Path> files = Files.walk(old)) {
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
            "correct horse battery",
            command.replace("DIR", old.toString()).split(" ", -1));

    assertThat(run.err())
        .hasLineCount(1)
        .startsWith("sealift: " + subject.replace("DIR", old.toString()))
        .contains("has an older data format (1, not 2), and was not changed: export the images");
    assertThat(run.exitCode()).isEqualTo(4);
    assertThat(tree()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"regions/north/keyring/ring", "regions/north/coordinator/journal.generation"})
  void aTrialIsNeitherStartedNorSaved(String file) throws IOException {
    create(file);

    assertRefused("up --dir DIR", "the cluster in DIR");
    assertRefused("backup DIR/backups --passphrase-file - --dir DIR", "the cluster in DIR");
  }

  @ParameterizedTest
  @ValueSource(strings = {"store.json", "snapshots/s-1/manifest.json"})
  void aNewTrialDoesNotTakeAnOldStore(String file) throws IOException {
    create("regions/north/store/" + file);

    assertRefused("up --dir DIR", "the store DIR/regions/north/store");
  }

  @ParameterizedTest
  @CsvSource({
    "coordinator/journal.generation, the cluster in DIR/coordinator",
    "store/store.json, the store DIR/store",
    "store/snapshots/s-1/manifest.json, the store DIR/store"
  })
  void aServerIsNotSetUpOverOldData(String file, String subject) throws IOException {
    create(file);

    assertRefused("server init --host localhost --region north --dir DIR", subject);
  }

  @Test
  void aSiteDoesNotJoinWithAnOldStore() throws IOException {
    create("store/store.json");

    assertRefused(
        "join https://localhost:1 --dir DIR --force --token " + TOKEN, "the store DIR/store");
  }

  @Test
  void anOldBackupIsNotRestored() throws IOException {
    create("backups/journal/2026-03-01T00-30-00Z.backup");

    assertRefused(
        "restore DIR/backups --passphrase-file - --dir DIR/new", "the backup DIR/backups/journal");
  }

  @Test
  void theBrokerDoesNotStartOnOldStorage() throws IOException {
    create("data/meta.properties");
    Map<Path, String> before = tree();

    assertThatThrownBy(() -> new EmbeddedKafka(old, 0).close())
        .hasCauseInstanceOf(DataFormat.OtherFormatException.class);
    assertThat(tree()).isEqualTo(before);
  }
}
