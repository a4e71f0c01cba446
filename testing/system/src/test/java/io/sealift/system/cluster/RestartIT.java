package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.kafka.TopicChanges;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Parts of a cluster come and go while a copy runs; the property {@code sealift.outage.seconds}
 * says for how long Kafka does.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
// An agent waits for Kafka without a limit, so one failure could hang the following tests.
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class RestartIT {
  private static final TestDisk DISK = new TestDisk(13, 6, 4);
  private static final long SLOW = 3 << 20;
  private static final Duration RESTING = Duration.ofSeconds(2);
  private static final Duration OUTAGE =
      Duration.ofSeconds(Integer.getInteger("sealift.outage.seconds", 5));

  private final Path work;
  private final Path disk;
  private final ClearKafka kafka;
  private final JvmCluster cluster;
  private final ClusterClient client;
  private final String imageId;
  private final TopicChanges topics;

  RestartIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.disk = DISK.write(work.resolve("disk.raw"));
    this.kafka = new ClearKafka(work.resolve("kafka"));
    this.cluster = JvmCluster.with().kafka(kafka).open(work.resolve("cluster"));
    this.client = cluster.client();
    this.topics = new TopicChanges(KafkaSettings.of(kafka.bootstrapServers()), JvmCluster.REGIONS);
    this.imageId = client.importImage(NORTH, "web", disk);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  /** The threads that take tasks, of all agents in this process. */
  private static final class TaskThreads {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    static long cpuNanos() {
      return Arrays.stream(THREADS.getThreadInfo(THREADS.getAllThreadIds()))
          .filter(thread -> thread != null && thread.getThreadName().equals("task-fetcher"))
          .mapToLong(thread -> THREADS.getThreadCpuTime(thread.getThreadId()))
          .sum();
    }
  }

  /** What happens in the middle of a copy. */
  private interface Interruption {
    void happen() throws IOException, InterruptedException, TimeoutException, ExecutionException;
  }

  private void copyThrough(Interruption interruption) throws Exception {
    String jobId =
        client.submit(ClusterClient.newCopy(imageId, NORTH, SOUTH).put("maxBytesPerSecond", SLOW));
    String snapshot = client.snapshotOf(jobId, SOUTH);
    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> !sealed(snapshot).isEmpty());

    interruption.happen();

    client.awaitSucceeded(jobId);
    assertThat(sealed(snapshot)).hasSize(DISK.segments()).doesNotHaveDuplicates();
    Path exported =
        client.exportImage(client.imageOf(jobId, SOUTH), SOUTH, work.resolve(jobId + ".raw"));
    assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
    Files.delete(exported);
  }

  /** Each time that the journal named a segment's file. */
  private List<String> sealed(String snapshotId) {
    return cluster.records(Topics.DEFAULT.journal()).keysWritten("segment/" + snapshotId + "/");
  }

  @Test
  void theTargetsAgentIsReplaced() throws Exception {
    copyThrough(() -> {
      cluster.stop(Role.agent(SOUTH));
      cluster.start(Role.agent(SOUTH));
    });
  }

  @Test
  void theSourcesAgentIsReplaced() throws Exception {
    copyThrough(() -> {
      cluster.stop(Role.agent(NORTH));
      cluster.start(Role.agent(NORTH));
    });
  }

  private void replaceCoordinator() throws IOException, InterruptedException, TimeoutException {
    cluster.stop(Role.COORDINATOR);
    cluster.start(Role.COORDINATOR);
  }

  /** An upgrade: the new one first, then away with the old one; the coordinator at the end. */
  @Test
  void everyRoleIsReplacedOneAfterTheOther() throws Exception {
    copyThrough(() -> {
      for (String region : List.of(NORTH, SOUTH)) {
        cluster.startAgent(Role.agent(region, 3), Duration.ofSeconds(20));
        Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> cluster.isReady(region, 3));
        cluster.stop(Role.agent(region));
      }
      replaceCoordinator();
    });
    for (String region : List.of(NORTH, SOUTH)) {
      cluster.start(Role.agent(region));
      cluster.stop(Role.agent(region, 3));
    }
    awaitReady();
  }

  @Test
  void kafkaIsAwayForAWhile() throws Exception {
    copyThrough(() -> {
      kafka.stop();
      long away = System.nanoTime();
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() ->
              client.whyNotReady().contains("Kafka: does not answer")
                  && !cluster.isReady(NORTH, 1)
                  && !cluster.isReady(SOUTH, 1));
      long known = System.nanoTime();
      long used = TaskThreads.cpuNanos();
      Awaitility.await()
          .forever()
          .until(() ->
              System.nanoTime() - away > OUTAGE.toNanos()
                  && System.nanoTime() - known > RESTING.toNanos());
      // Three agents that do not rest would take all that there is.
      assertThat(TaskThreads.cpuNanos() - used).isLessThan((System.nanoTime() - known) / 2);
      kafka.startAgain();
    });
    awaitReady();
  }

  @Test
  void allTopicsButTheJournalAreMadeAnew() throws Exception {
    copyThrough(() -> {
      topics.makeAnew(
          Topics.DEFAULT.copyTasks(new RegionId(NORTH)),
          Topics.DEFAULT.copyTasks(new RegionId(SOUTH)),
          Topics.DEFAULT.directives(),
          Topics.DEFAULT.reports(new RegionId(NORTH)),
          Topics.DEFAULT.reports(new RegionId(SOUTH)),
          Topics.DEFAULT.agents(new RegionId(NORTH)),
          Topics.DEFAULT.agents(new RegionId(SOUTH)),
          Topics.DEFAULT.views(new RegionId(NORTH)),
          Topics.DEFAULT.views(new RegionId(SOUTH)),
          Topics.DEFAULT.archive(),
          Topics.DEFAULT.commands(),
          Topics.DEFAULT.copyRequests(),
          Topics.DEFAULT.nonces());
      // It learns the keys of tickets from the new topic.
      cluster.stop(Role.agent(NORTH));
      cluster.start(Role.agent(NORTH));
    });
    awaitReady();
  }

  @Test
  void partitionsAreAddedToTopics() throws Exception {
    copyThrough(() ->
        topics.partition(
            2,
            Topics.DEFAULT.copyTasks(new RegionId(SOUTH)),
            Topics.DEFAULT.directives(),
            Topics.DEFAULT.reports(new RegionId(SOUTH)),
            Topics.DEFAULT.agents(new RegionId(SOUTH)),
            Topics.DEFAULT.views(new RegionId(SOUTH)),
            Topics.DEFAULT.jobEvents()));
    awaitReady();

    // The engine's producer soon uses both partitions.
    int copies = 0;
    while (!topics.isWritten(Topics.DEFAULT.copyTasks(new RegionId(SOUTH)), 1) && copies++ < 10) {
      copyThrough(() -> {});
    }
    assertThat(topics.isWritten(Topics.DEFAULT.copyTasks(new RegionId(SOUTH)), 1)).isTrue();
  }

  private void awaitReady() {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() ->
            client.whyNotReady().isEmpty()
                && cluster.isReady(NORTH, 1)
                && cluster.isReady(SOUTH, 1));
  }

  /** Kafka, not Sealift, says who takes what: it may give the whole of a copy to one. */
  @Test
  void twoAgentsOfARegionShareCopies() throws Exception {
    cluster.start(Role.agent(SOUTH, 2));
    try {
      double before = segments(1);
      int copies = 0;
      do {
        copyThrough(() -> assertThat(client.get("/v1/agents").path("agents")).hasSize(4));
        copies++;
      } while (copies < 3 && Math.min(segments(1) - before, segments(2)) < 1);

      assertThat(segments(1) - before).isPositive();
      assertThat(segments(2)).isPositive();
      assertThat(segments(1) - before + segments(2)).isEqualTo(copies * DISK.segments());
    } finally {
      cluster.stop(Role.agent(SOUTH, 2));
    }
  }

  private double segments(int agent) {
    return cluster.metrics(SOUTH, agent).value("sealift_segments_total", "outcome=\"sealed\"");
  }
}
