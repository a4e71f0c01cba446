package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.Role;
import io.sealift.system.harness.TrialCluster;
import io.sealift.system.log.ExpectedErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills a small, separate file system, so it needs the right to mount one. */
@ExpectedErrors({"kafka has stopped until its disk has free space", "No space left on device"})
class FullDiskIT {
  private static final int CLUSTER_MEBIBYTES = 400;

  @TempDir Path work;

  /** Another program takes the last byte: idle, after a restart, and until there is room again. */
  @Test
  void aClusterOnAFullDiskRestsGoesOnAndLosesNothing() throws Exception {
    Path disk = Files.createDirectories(work.resolve("disk"));
    assumeMachine(
        Shell.exitCode(
                "mount",
                "-t",
                "tmpfs",
                "-o",
                "size=" + CLUSTER_MEBIBYTES + "m",
                "none",
                disk.toString())
            == 0,
        "a full disk needs the right to mount a file system");
    Path filler = disk.resolve("filler");
    try (TrialCluster running = TrialCluster.open(disk.resolve("cluster"), work, "a,b", "120MiB")) {
      Terminal terminal = running.terminal();
      Path image = DiskImages.write(work.resolve("disk.raw"), 8, 6);
      String imageId =
          terminal
              .here("image", "import", "--region", "a", "--name", "kept", image.toString())
              .path("imageId")
              .asText();

      Files.write(filler, new byte[(int) (Files.getFileStore(disk).getUsableSpace() - (90 << 20))]);
      Awaitility.await("a copy is refused")
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  terminal
                      .run("image", "copy", imageId, "--region", "a", "--to", "b", "--name", "no")
                      .err(),
              error -> error.contains("no new copies and imports: the disk of Kafka's broker 1"));

      fill(filler);
      awaitError(running, "kafka has stopped until its disk has free space");
      assertThat(available(terminal)).containsExactly("kept");
      assertStatusNamesTheDisk(terminal.runHere("status"));
      Files.delete(filler);
      awaitError(running, "kafka has started again");
      String[] copy = {
        "image",
        "copy",
        imageId,
        "--region",
        "a",
        "--to",
        "b",
        "--name",
        "copied",
        "--request-token",
        "after-the-full-disk"
      };
      Awaitility.await("a copy is taken")
          .atMost(Duration.ofMinutes(1))
          .until(() -> terminal.run(copy).exitCode() == 0);
      running.client().awaitSucceeded(terminal.here(copy).path("jobId").asText());

      fill(filler);
      running.kill(Role.ALL);
      assertThat(running.launch(Role.ALL).awaitExit()).isNotZero();
      assertThat(running.process().err())
          .matches("sealift: kafka cannot start: no space left on the disk of .*; free some .*\\R");
      Files.delete(filler);
      running.start(Role.ALL);
      assertThat(available(terminal)).containsExactlyInAnyOrder("kept", "copied");
      terminal.assertExportIsSame(imageId, "a", image);
    } finally {
      assertThat(Shell.exitCode("umount", "-l", disk.toString())).isZero();
    }
  }

  private static void assertStatusNamesTheDisk(Terminal.Ended status) {
    assertThat(status.exitCode()).isEqualTo(1);
    assertThat(status.out()).contains("Problem: Kafka's disk is full");
  }

  private static List<String> available(Terminal terminal) {
    return StreamSupport.stream(terminal.here("image", "list").path("images").spliterator(), false)
        .filter(image -> image.path("status").asText().equals("AVAILABLE"))
        .map(image -> image.path("name").asText())
        .toList();
  }

  private static void fill(Path filler) throws IOException {
    try (OutputStream output =
        Files.newOutputStream(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      byte[] page = new byte[4096];
      while (true) {
        output.write(page);
      }
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("No space left");
    }
  }

  private static void awaitError(TrialCluster running, String line) {
    Awaitility.await(line)
        .atMost(Duration.ofMinutes(1))
        .until(() -> running.process().err().contains("sealift: " + line));
  }
}
