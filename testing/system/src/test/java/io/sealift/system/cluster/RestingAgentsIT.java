package io.sealift.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.RestFailure;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.operations.doctor.RecentLogBuffer;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Agents without a task leave the broker alone, and those without a broker the processor. */
@Tag("gate")
class RestingAgentsIT {
  private static final MBeanServer BEANS = ManagementFactory.getPlatformMBeanServer();
  private static final String COUNTER =
      "kafka.network:type=RequestMetrics,name=RequestsPerSec,request=ShareFetch,*";
  private static final int TAKERS = 3;
  private static final int FETCHES = 6 * TAKERS;

  @TempDir Path work;

  @Test
  void eachAsksForTasksAFewTimesASecondAndOtherAgentsHearItRarely() throws Exception {
    try (JvmCluster cluster = JvmCluster.open(work)) {
      assertThat(cluster.client().get("/v1/images").path("images")).isEmpty();
      long before = fetches();
      long start = System.nanoTime();
      Awaitility.await("fetches")
          .atMost(Duration.ofMinutes(1))
          .until(() -> fetches() >= before + FETCHES);
      double seconds = (System.nanoTime() - start) / 1e9;

      assertThat((fetches() - before) / seconds / TAKERS).as("a second, by each").isLessThan(5);

      // Otherwise, a thousand agents would send each other 500,000 messages a second.
      RegionId region = new RegionId(JvmCluster.NORTH);
      Awaitility.await("registrations")
          .atMost(Duration.ofMinutes(1))
          .until(() -> records(cluster, Topics.DEFAULT.agents(region)) >= 5);

      assertThat(cluster.records(Topics.DEFAULT.directives()).keysWritten("address/" + region))
          .hasSize(1);
    }
  }

  @Test
  void anAgentWithoutWorkRestsAndACopyWakesIt() throws Exception {
    long before = takers();
    Path disk = new TestDisk(5, 1, 2).write(work.resolve("disk.raw"));
    try (JvmCluster cluster = JvmCluster.open(work.resolve("cluster"))) {
      cluster.stop(Role.agent(JvmCluster.SOUTH));
      cluster.restAfter = Duration.ofSeconds(20);
      cluster.start(Role.agent(JvmCluster.SOUTH));
      ClusterClient client = cluster.client();
      String image = client.importImage(JvmCluster.NORTH, "web", disk);

      awaitSouth(cluster, true);
      awaitTakers(before + TAKERS - 1);

      RecentLogBuffer.INSTANCE.add("at rest with token=PLANTED");
      String logs = "/v1/regions/" + JvmCluster.SOUTH + "/logs";
      client.post(logs);
      assertThat(
              Awaitility.await("the log of a resting agent")
                  .atMost(ClusterClient.TIMEOUT)
                  .until(
                      () -> client.get(logs).at("/agents/0"),
                      agent -> agent.path("answered").asBoolean())
                  .toString())
          .contains("at rest with", "packet-size")
          .doesNotContain("PLANTED", "FAILED");

      String job = client.submit(ClusterClient.copy(image, JvmCluster.NORTH, JvmCluster.SOUTH));
      awaitSouth(cluster, false);

      client.awaitSucceeded(job);
      String copy = client.imageOf(job, JvmCluster.SOUTH);
      assertThat(client.exportImage(copy, JvmCluster.SOUTH, work.resolve("copy.raw")))
          .hasSameBinaryContentAs(disk);
    }
  }

  /** Waits until the last registration of the south says this. */
  private static void awaitSouth(JvmCluster cluster, boolean isResting) {
    String topic = Topics.DEFAULT.agents(new RegionId(JvmCluster.SOUTH));
    Awaitility.await(isResting ? "a rest" : "a wake-up")
        .atMost(ClusterClient.TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> cluster.records(topic).json(message -> message.has("controlEndpoint")),
            all -> !all.isEmpty() && all.getLast().path("resting").asBoolean() == isResting);
  }

  private static int records(JvmCluster cluster, String topic) {
    return cluster.records(topic).keysWritten("").size();
  }

  /**
   * The thread of a share consumer that reaches no broker keeps a processor busy until the consumer
   * is closed.
   */
  @Test
  void noneKeepsAskingABrokerThatIsAway() throws Exception {
    long before = takers();
    ClearKafka kafka = new ClearKafka(work.resolve("kafka"));
    try (JvmCluster cluster = JvmCluster.with().kafka(kafka).open(work)) {
      awaitTakers(before + TAKERS);
      // A group that Kafka has not made ready when it stops is ready half a minute later. And who
      // asks as soon as a new cluster serves is known to it.
      assertThat(cluster.client().createKey(JvmCluster.NORTH)).isNotEmpty();

      kafka.stop();

      awaitTakers(before);
      kafka.startAgain();
      awaitTakers(before + TAKERS);
      awaitKey(cluster);
    }
  }

  /** Has an agent do a task. */
  private static void awaitKey(JvmCluster cluster) {
    Awaitility.await("a key")
        .atMost(ClusterClient.TIMEOUT)
        .ignoreException(RestFailure.class)
        .until(() -> !cluster.client().createKey(JvmCluster.NORTH).isEmpty());
  }

  private static void awaitTakers(long count) {
    Awaitility.await(count + " takers")
        .atMost(Duration.ofMinutes(1))
        .until(RestingAgentsIT::takers, now -> now == count);
  }

  private static long takers() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("consumer_background_thread"))
        .count();
  }

  private static long fetches() throws JMException {
    long count = 0;
    for (ObjectName name : BEANS.queryNames(new ObjectName(COUNTER), null)) {
      count += (Long) BEANS.getAttribute(name, "Count");
    }
    return count;
  }
}
