package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.system.harness.JvmCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's share consumer must deliver further tasks while an agent holds slow ones. */
class SlowCopiesIT {
  private static final String LIMIT = "maxBytesPerSecond";

  /** At this rate, the disk takes eight minutes. */
  private static final long SLOW = 64 << 10;

  @Test
  void slowCopiesDoNotStopOtherCopiesIntoTheirRegion(@TempDir Path work) throws Exception {
    Path disk = new TestDisk(11, 1, 64).write(work.resolve("disk.raw"));
    try (JvmCluster cluster = JvmCluster.open(work.resolve("cluster"))) {
      ClusterClient client = cluster.client();
      List<String> slow = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        slow.add(client.submit(copy(client, "slow-" + i, disk).put(LIMIT, SLOW)));
      }
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() -> cluster.metrics(SOUTH, 1).value("sealift_attempts_running") == 3);

      client.awaitSucceeded(client.submit(copy(client, "limited", disk).put(LIMIT, 1 << 30)));
      client.awaitSucceeded(client.submit(copy(client, "unlimited", disk)));

      for (String job : slow) {
        assertThat(client.target(job, SOUTH).path("state").asText()).isEqualTo("CREATING");
        client.post("/v1/jobs/%s/cancel".formatted(job));
      }
    }
  }

  private static ObjectNode copy(ClusterClient client, String name, Path disk) throws Exception {
    return ClusterClient.copy(client.importImage(NORTH, name, disk), NORTH, SOUTH);
  }
}
