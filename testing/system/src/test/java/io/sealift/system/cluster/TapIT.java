package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.system.harness.JvmCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Somebody who hears all that agents are sent, by users and by each other, hears no plain byte. */
class TapIT {
  private static final TestDisk DISK = new TestDisk(17, 3, 8);

  @TempDir Path work;

  @Test
  void nothingOnTheWayToOrFromAnAgentBearsTheImagesMarker() throws Exception {
    Path disk = DISK.write(work.resolve("disk.raw"));
    Path tap = work.resolve("tap");
    try (JvmCluster cluster =
        JvmCluster.with().olderVersions().relays().open(work.resolve("cluster"))) {
      cluster.relays().blockPort().recordIn(tap);
      cluster.relays().controlPort().recordIn(tap);
      ClusterClient client = cluster.client();

      String image = client.importImage(NORTH, "tapped", disk, "--transfer=full");
      ObjectNode request = ClusterClient.copy(image, NORTH, SOUTH).put("transfer", "full");
      ClusterClient.withEncrypted(request, WEST, client.createKey(WEST));
      client.awaitSucceeded(client.submit(request));
      Path exported = work.resolve("exported.raw");
      cluster
          .terminal(work)
          .here("image", "export", image, "--output=" + exported, "--transfer=full");

      assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
      // An import, two copies and an export.
      assertThat(cluster.relays().blockPort().bytes()).isGreaterThan(4 * DISK.dataBytes());
      assertThat(cluster.relays().controlPort().bytes()).isPositive();
    }
    FileScan scan = new FileScan().lookFor(DISK.canary());
    assertThat(scan.find(work)).as("the scan finds what is there").contains(Path.of("disk.raw"));
    assertThat(scan.find(tap)).isEmpty();
  }
}
