package io.sealift.system.cluster;

import static io.sealift.system.cluster.TestCluster.NORTH;
import static io.sealift.system.cluster.TestCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.copy.RegionId;
import io.sealift.kafka.Topics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent's messages do not grow with its attempts. Its registrations serve as the clock. */
class BusyAgentIT {
  private static final int ATTEMPTS = 3;
  private static final long SLOW = 64 << 10;
  private static final String REPORTS = Topics.reports(new RegionId(SOUTH));
  private static final String REGISTRATIONS = Topics.agents(new RegionId(SOUTH));

  @Test
  void anAgentSendsOneReportForAllAttemptsEveryTwoSeconds(@TempDir Path work) throws Exception {
    Path disk = new TestDisk(5, 1, 32).write(work.resolve("disk.raw"));
    try (TestCluster cluster = TestCluster.start(work.resolve("cluster"))) {
      ClusterClient client = cluster.client();
      List<String> jobs = new ArrayList<>();
      for (int i = 0; i < ATTEMPTS; i++) {
        String image = client.importImage(NORTH, "web-" + i, disk);
        jobs.add(
            client.submit(ClusterClient.copy(image, NORTH, SOUTH).put("maxBytesPerSecond", SLOW)));
      }
      Awaitility.await("a report of all attempts")
          .atMost(ClusterClient.PATIENCE)
          .until(
              () ->
                  read(cluster, REPORTS).stream()
                      .anyMatch(report -> report.path("attempts").size() == ATTEMPTS));

      int firstRegistration = read(cluster, REGISTRATIONS).size();
      int firstReport = read(cluster, REPORTS).size();
      Awaitility.await("further reports")
          .atMost(ClusterClient.PATIENCE)
          .until(() -> read(cluster, REPORTS).size() >= firstReport + 2 * ATTEMPTS);
      int reports = read(cluster, REPORTS).size() - firstReport;
      int registrations = read(cluster, REGISTRATIONS).size() - firstRegistration;

      // The last attempt may have started just now, and a registration follows its report.
      assertThat(reports).isLessThanOrEqualTo(registrations + 2);
      for (String job : jobs) {
        client.post("/v1/jobs/%s/cancel".formatted(job), ClusterClient.object());
      }
    }
  }

  private static List<JsonNode> read(TestCluster cluster, String topic) {
    return TopicRecords.read(cluster.kafkaServers(), topic).json();
  }
}
