package io.sealift.system.cluster;

import static io.sealift.system.cluster.TestCluster.NORTH;
import static io.sealift.system.cluster.TestCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.copy.RegionId;
import io.sealift.kafka.Topics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowCopiesIT {
  private static final String LIMIT = "maxBytesPerSecond";

  /** At this rate, the disk takes eight minutes. */
  private static final long SLOW = 64 << 10;

  @Test
  void slowCopiesDoNotStopOtherCopiesIntoTheirRegion(@TempDir Path work) throws Exception {
    Path disk = new TestDisk(11, 1, 64).write(work.resolve("disk.raw"));
    try (TestCluster cluster = TestCluster.start(work.resolve("cluster"))) {
      ClusterClient client = cluster.client();
      List<String> slow = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        slow.add(client.submit(copy(client, "slow-" + i, disk).put(LIMIT, SLOW)));
      }
      Awaitility.await()
          .atMost(ClusterClient.PATIENCE)
          .until(() -> cluster.metrics(SOUTH, 1).value("sealift_attempts_running") == 3);

      client.awaitSucceeded(client.submit(copy(client, "limited", disk).put(LIMIT, 1 << 30)));
      client.awaitSucceeded(client.submit(copy(client, "unlimited", disk)));

      assertOneLivenessMessageForEachRegistration(cluster);
      for (String job : slow) {
        assertThat(client.target(job, SOUTH).path("state").asText()).isEqualTo("CREATING");
        client.post("/v1/jobs/%s/cancel".formatted(job));
      }
    }
  }

  /** An agent sends both every two seconds, however many attempts it runs. */
  private static void assertOneLivenessMessageForEachRegistration(TestCluster cluster) {
    RegionId region = new RegionId(SOUTH);
    Awaitility.await().atMost(ClusterClient.PATIENCE).until(() -> liveness(cluster, region) >= 6);
    int messages = liveness(cluster, region);
    int registrations =
        TopicRecords.read(cluster.kafkaServers(), Topics.agents(region)).keysWritten("").size();
    assertThat(messages).isLessThanOrEqualTo(registrations + 1);
  }

  private static int liveness(TestCluster cluster, RegionId region) {
    return TopicRecords.read(cluster.kafkaServers(), Topics.reports(region))
        .json(report -> report.path("type").asText().equals("attempts-running"))
        .size();
  }

  private static ObjectNode copy(ClusterClient client, String name, Path disk) throws Exception {
    return ClusterClient.copy(client.importImage(NORTH, name, disk), NORTH, SOUTH);
  }
}
