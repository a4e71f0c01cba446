package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.log.ExpectedErrors;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A named pipe imitates a file on a failing disk: opening it does not return. */
@ExpectedErrors({
  "a read hangs in a store that works",
  "attempt hangs, giving it up",
  "sending a segment hangs"
})
class StallIT {
  @TempDir Path work;

  @Test
  void aCopyThatHangsInItsOlderVersionSaysWhyAndEndsWithoutIt() throws Exception {
    Path disk = new TestDisk(17, 4, 4).write(work.resolve("disk.raw"));
    try (JvmCluster cluster = JvmCluster.with().olderVersions().open(work.resolve("cluster"))) {
      ClusterClient client = cluster.client();
      String source = client.importImage(NORTH, "web", disk);
      String older = client.submit(ClusterClient.copy(source, NORTH, SOUTH));
      client.awaitSucceeded(older);
      String olderImage = client.imageOf(older, SOUTH);
      cluster.stop(Role.agent(SOUTH));
      cluster.stallTimeout = Duration.ofSeconds(5);
      cluster.start(Role.agent(SOUTH));
      // Each of the agent's slots will hang.
      SnapshotFiles files = cluster.files(SOUTH, client.snapshotOf(older, SOUTH));
      List<Path> segments =
          files.segments().keySet().stream().map(files.directory()::resolve).toList();
      // The pipe has a name outside the store, because the repair deletes the others.
      Path pipe = work.resolve("pipe");
      assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
      for (Path segment : segments) {
        Files.delete(segment);
        Files.createLink(segment, pipe);
      }

      String job = client.submit(ClusterClient.newCopy(source, NORTH, SOUTH));

      client.awaitJob(
          job, shown -> shown.at("/targets/0/waitingReason/code").asText().equals("STALLED"));
      client.awaitSucceeded(job);
      Path copied = client.exportImage(client.imageOf(job, SOUTH), SOUTH, work.resolve("copy.raw"));
      assertThat(Files.mismatch(disk, copied)).isEqualTo(-1);
      assertThat(stuck(cluster)).isPositive();
      // The older version counts as damaged, and its repair replaces it.
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() -> Files.notExists(files.directory()));
      Path repaired = client.exportImage(olderImage, SOUTH, work.resolve("older.raw"));
      assertThat(Files.mismatch(disk, repaired)).isEqualTo(-1);
      new RandomAccessFile(pipe.toFile(), "rw").close();
      Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> stuck(cluster) == 0);
    }
  }

  private static double stuck(JvmCluster cluster) throws Exception {
    return cluster.metrics(SOUTH, 1).value("sealift_attempts_stuck");
  }
}
