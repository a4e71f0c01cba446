package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.testing.LoopDisk;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** South has its store and its key ring on exFAT. Needs the right to mount. */
class StoreWithoutLinksIT {
  @Test
  void aSiteReceivesImportsSendsAndDeletesVersions(@TempDir Path work) throws Exception {
    try (LoopDisk _ = LoopDisk.mount("exfat", work.resolve("cluster/regions/south"));
        JvmCluster cluster = JvmCluster.with().olderVersions().open(work.resolve("cluster"))) {
      ClusterClient client = cluster.client();
      Terminal terminal = cluster.terminal(work);
      Path disk = new TestDisk(1, 3, 4).write(work.resolve("disk.raw"));
      String first = copy(client, client.importImage(NORTH, "web", disk), NORTH, SOUTH);
      change(disk, "the next week");

      String second = copy(client, client.importImage(NORTH, "web", disk), NORTH, SOUTH);

      assertThat(client.target(second, SOUTH).path("bytesTransferred").asLong())
          .isBetween(1L, 2L * TestDisk.BLOCK_BYTES);
      SnapshotFiles older = cluster.files(SOUTH, client.snapshotOf(first, SOUTH));
      assertThat(cluster.files(SOUTH, client.snapshotOf(second, SOUTH)).segments())
          .containsKeys(older.segments().keySet().toArray(String[]::new));
      terminal.here("image", "delete", client.imageOf(first, SOUTH));
      Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> !older.exist());
      cluster.stop(Role.agent(SOUTH));
      cluster.start(Role.agent(SOUTH));
      terminal.assertExportIsSame(client.imageOf(second, SOUTH), SOUTH, disk);
      terminal.here("image", "verify", client.imageOf(second, SOUTH));

      change(disk, "made at the site");
      String third = copy(client, client.importImage(SOUTH, "web", disk), SOUTH, NORTH);
      terminal.assertExportIsSame(client.imageOf(third, NORTH), NORTH, disk);
    }
  }

  private static String copy(ClusterClient client, String image, String from, String to)
      throws Exception {
    String job = client.submit(ClusterClient.copy(image, from, to));
    client.awaitSucceeded(job);
    return job;
  }

  private static void change(Path disk, String text) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.writeUTF(text);
    }
  }
}
