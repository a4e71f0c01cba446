package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Agents of the target region and of the source region stop while a copy runs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DrainIT {
  private static final TestDisk DISK = new TestDisk(17, 6, 8);
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final long SECONDS_FOR_A_SEGMENT = 2 << 20;
  private static final long MINUTES_FOR_A_SEGMENT = 64 << 10;
  private static final int LEAVING = 1;
  private static final int STAYING = 2;

  private final Path work;
  private final Path disk;
  private final JvmCluster cluster;
  private final ClusterClient client;
  private final String imageId;

  DrainIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.disk = DISK.write(work.resolve("disk.raw"));
    this.cluster = JvmCluster.open(work.resolve("cluster"));
    this.client = cluster.client();
    this.imageId = client.importImage(NORTH, "drained", disk);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  /** Starts the agent that leaves, with its grace, a copy that it works on, and another agent. */
  private String copyWithAnAgentThatLeaves(String region, Duration grace, long bytesPerSecond)
      throws Exception {
    cluster.stop(Role.agent(region, LEAVING));
    cluster.stop(Role.agent(region, STAYING));
    cluster.startAgent(Role.agent(region, LEAVING), grace);
    String jobId =
        client.submit(
            ClusterClient.newCopy(imageId, NORTH, SOUTH).put("maxBytesPerSecond", bytesPerSecond));
    client.awaitState(jobId, SOUTH, "CREATING");
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> isBusy(region));
    cluster.start(Role.agent(region, STAYING));
    return jobId;
  }

  private boolean isBusy(String region) {
    Scrape metrics = cluster.metrics(region, LEAVING);
    return region.equals(SOUTH)
        ? metrics.value("sealift_attempts_running") > 0
        : metrics.bytes("sendfile") > 0;
  }

  private List<JsonNode> reports(String jobId, String type) {
    return cluster
        .records(Topics.DEFAULT.reports(new RegionId(SOUTH)))
        .json(report ->
            report.path("type").asText().equals(type)
                && report.path("head").path("jobId").asText().equals(jobId));
  }

  private List<JsonNode> failures(String jobId) {
    return reports(jobId, "attempt-failed");
  }

  /** The attempts of the job that the agent has named as running. */
  private Set<String> begun(String jobId) {
    return cluster
        .records(Topics.DEFAULT.reports(new RegionId(SOUTH)))
        .json(report -> report.path("agentId").asText().equals(SOUTH + "-" + LEAVING))
        .stream()
        .flatMap(report -> StreamSupport.stream(report.path("attempts").spliterator(), false))
        .filter(attempt -> attempt.path("head").path("jobId").asText().equals(jobId))
        .map(attempt -> attempt.path("attempt").asText())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private Set<String> attempts(String jobId, String type, int agent) {
    return reports(jobId, type).stream()
        .filter(report -> report.path("agentId").asText().equals(SOUTH + "-" + agent))
        .map(report -> report.path("attempt").asText())
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** The copy was slow for the sake of what happened to it; the rest of it need not be. */
  private void requireUnderWayAndHurry(String jobId) throws Exception {
    assertThat(client.job(jobId).path("state").asText()).isEqualTo("RUNNING");
    client.post(
        "/v1/jobs/%s/limit".formatted(jobId),
        ClusterClient.object().put("maxBytesPerSecond", 1 << 30));
  }

  private void assertEqualToSource(String jobId) throws Exception {
    client.awaitSucceeded(jobId);
    Path exported =
        client.exportImage(client.imageOf(jobId, SOUTH), SOUTH, work.resolve(jobId + ".raw"));
    assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
  }

  @Test
  void anAgentThatStopsEndsItsSegmentsAndTakesNoMore() throws Exception {
    String jobId = copyWithAnAgentThatLeaves(SOUTH, LONG, SECONDS_FOR_A_SEGMENT);
    Set<String> begun =
        Awaitility.await()
            .atMost(ClusterClient.TIMEOUT)
            .until(() -> begun(jobId), attempts -> !attempts.isEmpty());

    cluster.stop(Role.agent(SOUTH, LEAVING));

    requireUnderWayAndHurry(jobId);
    Set<String> ended = attempts(jobId, "segment-sealed", LEAVING);
    assertThat(ended).isNotEmpty();
    ended.addAll(attempts(jobId, "target-prepared", LEAVING));
    ended.addAll(attempts(jobId, "attempt-failed", LEAVING));
    assertThat(ended).containsAll(begun).containsAll(begun(jobId));
    assertEqualToSource(jobId);
    assertThat(attempts(jobId, "segment-sealed", STAYING)).isNotEmpty();
    assertThat(failures(jobId)).isEmpty();
  }

  @Test
  void anAgentWhoseGraceIsOverHandsItsSegmentsBack() throws Exception {
    String jobId = copyWithAnAgentThatLeaves(SOUTH, SHORT, MINUTES_FOR_A_SEGMENT);
    long start = System.nanoTime();

    cluster.stop(Role.agent(SOUTH, LEAVING));

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(15));
    assertThat(failures(jobId))
        .isNotEmpty()
        .extracting(report -> report.path("code").asText())
        .containsOnly("AGENT_STOPPING");
    requireUnderWayAndHurry(jobId);
    assertEqualToSource(jobId);
  }

  @Test
  void aSourceAgentThatStopsSendsWhatItHasBegun() throws Exception {
    String jobId = copyWithAnAgentThatLeaves(NORTH, LONG, SECONDS_FOR_A_SEGMENT);

    cluster.stop(Role.agent(NORTH, LEAVING));

    requireUnderWayAndHurry(jobId);
    assertEqualToSource(jobId);
    assertThat(failures(jobId)).isEmpty();
  }
}
