package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.system.harness.JvmCluster;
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
    try (JvmCluster cluster = JvmCluster.open(work.resolve("cluster"))) {
      ClusterClient client = cluster.client();
      List<String> slow = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        slow.add(client.submit(copy(client, "slow-" + i, disk).put(LIMIT, SLOW)));
      }
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() -> cluster.metrics(SOUTH, 1).value("sealift_attempts_running") == 3);

      assertOneReportForAllAttempts(cluster);

      client.awaitSucceeded(client.submit(copy(client, "limited", disk).put(LIMIT, 1 << 30)));
      client.awaitSucceeded(client.submit(copy(client, "unlimited", disk)));

      assertOneLivenessMessageForEachRegistration(cluster);
      for (String job : slow) {
        assertThat(client.target(job, SOUTH).path("state").asText()).isEqualTo("CREATING");
        client.post("/v1/jobs/%s/cancel".formatted(job));
      }
    }
  }

  /** While only the three slow attempts run, reports of all types together are that rare. */
  private static void assertOneReportForAllAttempts(JvmCluster cluster) {
    RegionId region = new RegionId(SOUTH);
    Awaitility.await("a report of all attempts")
        .atMost(ClusterClient.TIMEOUT)
        .until(
            () ->
                reports(cluster, region).stream()
                    .anyMatch(report -> report.path("attempts").size() == 3));
    int firstRegistration = registrations(cluster, region);
    int firstReport = reports(cluster, region).size();
    Awaitility.await("further reports")
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> reports(cluster, region).size() >= firstReport + 6);
    int reports = reports(cluster, region).size() - firstReport;
    // The last attempt may have started just now, and a registration follows its report.
    assertThat(reports).isLessThanOrEqualTo(registrations(cluster, region) - firstRegistration + 2);
  }

  /** An agent sends both every two seconds, however many attempts it runs. */
  private static void assertOneLivenessMessageForEachRegistration(JvmCluster cluster) {
    RegionId region = new RegionId(SOUTH);
    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> liveness(cluster, region) >= 6);
    int messages = liveness(cluster, region);
    assertThat(messages).isLessThanOrEqualTo(registrations(cluster, region) + 1);
  }

  private static int registrations(JvmCluster cluster, RegionId region) {
    return cluster.records(Topics.agents(region)).keysWritten("").size();
  }

  private static List<JsonNode> reports(JvmCluster cluster, RegionId region) {
    return cluster.records(Topics.reports(region)).json();
  }

  private static int liveness(JvmCluster cluster, RegionId region) {
    return cluster
        .records(Topics.reports(region))
        .json(report -> report.path("type").asText().equals("attempts-running"))
        .size();
  }

  private static ObjectNode copy(ClusterClient client, String name, Path disk) throws Exception {
    return ClusterClient.copy(client.importImage(NORTH, name, disk), NORTH, SOUTH);
  }
}
