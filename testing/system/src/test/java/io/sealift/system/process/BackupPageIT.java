package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.report.ShellQuoting;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.system.installation.PageCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/guides/backup.md for {@code sealift up}, in a shell. */
class BackupPageIT {
  private static final Path PAGE = Path.of("../../docs/guides/backup.md");
  private static final String READY = "Sealift is running";

  @TempDir private Path directory;

  @Test
  void imagesThatWereFinishedAfterTheBackupSurviveTheLossOfAllButTheStores() throws IOException {
    SealiftProcess.install(Files.createDirectory(directory.resolve("bin")));
    Path cluster = directory.resolve(".sealift");
    Terminal terminal = new Terminal(directory, cluster);
    Path disk = DiskImages.write(directory.resolve("web.raw"), 12, 7);
    try (SealiftProcess up = start("sealift up --regions north,south")) {
      saveRecoveryKey(up);
      terminal.here("image", "import", disk.toString(), "--region", "north");
      String job =
          terminal
              .here("image", "copy", "web", "--to", "south", "--max-rate", "64K")
              .path("jobId")
              .asText();

      PageCommands.of(PAGE, "Back up a trial").forEach(this::run);
      assertThat(terminal.runHere("status").out())
          .contains("only on this machine", "key is unchecked");
      PageCommands.of(PAGE, "Check your recovery key").forEach(this::run);
      assertThat(terminal.runHere("status").out()).doesNotContain("key is unchecked");

      assertThat(terminal.get("/v1/jobs/" + job).path("state").asText()).isEqualTo("RUNNING");
      terminal.here("job", "limit", job, "--max-rate", "none");
      Awaitility.await()
          .atMost(SealiftProcess.TIMEOUT)
          .until(() -> terminal.get("/v1/jobs/" + job).path("state").asText().equals("SUCCEEDED"));
      terminal.here("image", "import", disk.toString(), "--region", "north", "--name", "later");
      terminal.here("image", "delete", "web", "--region", "north");
      Awaitility.await()
          .atMost(SealiftProcess.TIMEOUT)
          .until(
              () -> cluster.resolve("regions/north/store/snapshots").toFile().list().length == 1);
    }
    keepOnlyStores(cluster);
    restoreAndCheck(terminal, disk);
  }

  @Test
  void aJournalWithACutFileIsRestored() throws IOException {
    SealiftProcess.install(Files.createDirectory(directory.resolve("bin")));
    Terminal terminal = new Terminal(directory, directory.resolve(".sealift"));
    try (SealiftProcess up = start("sealift up --regions north")) {
      saveRecoveryKey(up);
      terminal.here(
          "image", "import", DiskImages.write(directory.resolve("web.raw"), 2, 7).toString());
      PageCommands.of(PAGE, "Back up a trial").forEach(this::run);
      up.signal("TERM");
      up.awaitExit();
    }
    run("truncate -s -3000 .sealift/regions/north/kafka/data/sealift.journal-0/*0.log");

    List<String> restore = PageCommands.of(PAGE, "Restore a trial");
    run(restore.get(0));

    try (SealiftProcess up = start(restore.get(1))) {
      up.awaitLine(READY);
      run(restore.get(2));
      assertThat(images(terminal).map(image -> image.path("status").asText()))
          .containsExactly("AVAILABLE");
    }
  }

  private void restoreAndCheck(Terminal terminal, Path disk) throws IOException {
    List<String> restore = PageCommands.of(PAGE, "Restore a trial");
    assertThat(restore).hasSize(3);
    run(restore.get(0));
    try (SealiftProcess up = start(restore.get(1))) {
      up.awaitLine(READY);
      run(restore.get(2));

      Awaitility.await()
          .atMost(SealiftProcess.TIMEOUT)
          .untilAsserted(() ->
              assertThat(
                      images(terminal)
                          .map(image ->
                              "%s %s %s"
                                  .formatted(
                                      image.path("name").asText(),
                                      image.path("region").asText(),
                                      image.path("status").asText())))
                  .containsExactlyInAnyOrder(
                      "web north LOST", "web south AVAILABLE", "later north AVAILABLE"));
      images(terminal)
          .filter(image -> image.path("status").asText().equals("AVAILABLE"))
          .forEach(image ->
              terminal.assertExportIsSame(
                  image.path("imageId").asText(), image.path("region").asText(), disk));
      assertThat(
              terminal
                  .here(
                      "restore",
                      directory.resolve("backups").toString(),
                      "--recovery-key",
                      directory.resolve("recovery.key").toString())
                  .findValuesAsText("changed"))
          .containsOnly("false");
      assertThat(up.out()).doesNotContain(RecoveryKey.PREFIX);
      aNewKeyIsSavedWithoutACommand(terminal);
    }
  }

  private static void aNewKeyIsSavedWithoutACommand(Terminal terminal) {
    List<String> before = terminal.here("backup", "create").findValuesAsText("file");
    terminal.here("key", "create", "--region", "south");
    Awaitility.await()
        .atMost(SealiftProcess.TIMEOUT)
        .untilAsserted(() ->
            assertThat(terminal.get("/v1/backups").findValuesAsText("file"))
                .as("of the head office, north and south")
                .hasSize(3)
                .doesNotContain(before.get(0), before.get(2)));
  }

  private void saveRecoveryKey(SealiftProcess up) throws IOException {
    up.awaitLine(READY);
    Files.writeString(directory.resolve("recovery.key"), up.awaitLine("  " + RecoveryKey.PREFIX));
  }

  private static Stream<JsonNode> images(Terminal terminal) {
    return terminal.here("image", "list").path("images").valueStream();
  }

  private void keepOnlyStores(Path cluster) throws IOException {
    Path lost = Files.move(cluster, directory.resolve("lost"));
    for (String region : List.of("regions/north", "regions/south")) {
      Files.move(
          lost.resolve(region).resolve("store"),
          Files.createDirectories(cluster.resolve(region)).resolve("store"));
    }
  }

  private SealiftProcess start(String command) {
    return SealiftProcess.startShell(
        directory,
        Map.of(
            "PATH",
            directory.resolve("bin") + ":" + System.getenv("PATH"),
            "SEALIFT_JAVA_OPTS",
            String.join(" ", QuickStart.options())),
        command);
  }

  private void run(String command) {
    try (SealiftProcess process = start("bash -c " + ShellQuoting.quoted(command))) {
      assertThat(process.awaitExit()).as("%s: %s", command, process.err()).isZero();
    }
  }
}
