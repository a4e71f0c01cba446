package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region's store is not mounted, comes back, and is lost for good. */
class MissingStoreIT {
  private static final TestDisk DISK = new TestDisk(41, 3, 3);

  @TempDir private Path work;

  @Test
  void aRegionWorksOnlyWithItsOwnStoreUntilAnotherIsAccepted() throws Exception {
    Path disk = DISK.write(work.resolve("disk.raw"));
    try (JvmCluster cluster = JvmCluster.open(work.resolve("cluster"))) {
      ClusterClient client = cluster.client();
      String image = client.importImage(NORTH, "web", disk);
      Path store = cluster.store(NORTH);
      Path away = work.resolve("away");

      cluster.stop(Role.agent(NORTH));
      Files.move(store, away);
      refused(cluster, "%s is not region north's store, but an empty one".formatted(store));
      awaitStatus(client, image, "UNREACHABLE");

      Files.move(store, work.resolve("mount-point"));
      Files.move(away, store);
      cluster.start(Role.agent(NORTH));
      awaitStatus(client, image, "AVAILABLE");

      cluster.stop(Role.agent(NORTH));
      Files.move(store, away);
      refused(cluster, "if its disk is lost: sealift region accept-store north");
      awaitStatus(client, image, "UNREACHABLE");
      String told = client.output("region", "accept-store", NORTH);
      assertThat(told)
          .contains("image %s (web:1) of account administrator is lost".formatted(image))
          .contains("region north now uses another store; 1 image and 1 snapshot are lost");
      awaitStatus(client, image, "LOST");

      cluster.start(Role.agent(NORTH));
      String again = client.importImage(NORTH, "web-again", disk);
      client.awaitSucceeded(client.submit(ClusterClient.copy(again, NORTH, SOUTH)));
    }
  }

  private static void refused(JvmCluster cluster, String reason) {
    assertThatThrownBy(() -> cluster.start(Role.agent(NORTH)))
        .rootCause()
        .hasMessageContaining(reason);
  }

  private static void awaitStatus(ClusterClient client, String image, String status) {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> client.get("/v1/images/" + image).path("status").asText().equals(status));
  }
}
