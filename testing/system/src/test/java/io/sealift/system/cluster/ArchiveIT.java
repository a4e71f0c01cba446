package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.client.ApiJson;
import io.sealift.client.ClientSettings;
import io.sealift.client.RestFailure;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.ListFilter;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Old jobs leave the journal, and users still see them. */
class ArchiveIT {
  @Test
  void anOldJobLooksTheSameAsBefore(@TempDir Path work) throws Exception {
    Path disk = new TestDisk(11, 1, 1).write(work.resolve("disk.raw"));
    try (JvmCluster cluster = JvmCluster.open(work.resolve("cluster"))) {
      ClusterClient client = cluster.client();
      String image = client.importImage(NORTH, "web", disk);
      String copy = client.submit(ClusterClient.copy(image, NORTH, SOUTH));
      client.awaitSucceeded(copy);
      String copied = client.imageOf(copy, SOUTH);
      JsonNode before = client.job(copy);
      JsonNode timeline = client.get("/v1/jobs/" + copy + "/timeline");

      cluster.stop(Role.COORDINATOR);
      cluster.archiveAfter(Duration.ofSeconds(1));
      cluster.start(Role.COORDINATOR);
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() -> client.get("/v1/jobs").path("total").asInt() == 0);

      assertThat(unchanged(client.job(copy))).isEqualTo(unchanged(before));
      assertThat(client.get("/v1/jobs/" + copy + "/timeline").at("/targets/0/states"))
          .isEqualTo(timeline.at("/targets/0/states"));
      JsonNode archived = client.get("/v1/jobs", Map.of("state", "ARCHIVED"));
      assertThat(archived.path("total").asInt()).isEqualTo(2);
      assertThat(archived.path("jobs").findValuesAsText("jobId")).startsWith(copy);
      assertThat(archived.at("/jobs/0/digest")).isEqualTo(before.get("digest"));
      assertThat(client.get("/v1/images/" + copied).path("origin").asText()).isEqualTo("COPY");
      assertThat(client.get("/v1/images/" + image).path("origin").asText()).isEqualTo("IMPORT");

      cluster.stop(Role.COORDINATOR);
      cluster.start(Role.COORDINATOR);
      assertThat(client.job(copy).path("state").asText()).isEqualTo("SUCCEEDED");
    }
  }

  @Test
  void theCommandLineListsAllPages(@TempDir Path work) throws Exception {
    Path disk = new TestDisk(11, 1, 1).write(work.resolve("disk.raw"));
    try (JvmCluster cluster = JvmCluster.open(work.resolve("cluster"))) {
      cluster.client().importImage(NORTH, "web", disk);
      cluster.stop(Role.COORDINATOR);
      cluster.archiveAfter(Duration.ofSeconds(1));
      cluster.start(Role.COORDINATOR);
      String first = awaitArchived(cluster, 1).get(0);
      List<String> ids =
          new ArrayList<>(IntStream.range(0, 250).mapToObj("j-%020d"::formatted).toList());
      // The first job is archived a second time, as after a restored backup.
      ids.add(first);

      archiveCopies(cluster, first, ids);

      // Each page is sorted by the age of its jobs, and these all have the same age.
      Collections.reverse(ids);
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .untilAsserted(
              () -> assertThat(listed(cluster)).containsExactlyInAnyOrderElementsOf(ids));
      assertThat(listed(cluster, "--limit", "150"))
          .containsExactlyInAnyOrderElementsOf(ids.subList(0, 150));
    }
  }

  @Test
  void oneAccountCannotKeepOthersFromTheArchive(@TempDir Path work) throws Exception {
    Path disk = new TestDisk(11, 1, 1).write(work.resolve("disk.raw"));
    ExecutorService greedy = Executors.newCachedThreadPool();
    try (JvmCluster cluster = JvmCluster.open(work.resolve("cluster"))) {
      ClusterClient other =
          new ClusterClient(
              new ClientSettings(
                  cluster.endpoint(),
                  cluster.client().createAccount("other", "OPERATOR"),
                  Optional.empty()));
      other.importImage(NORTH, "web", disk);
      cluster.client().importImage(NORTH, "web", disk);
      cluster.stop(Role.COORDINATOR);
      cluster.archiveAfter(Duration.ofSeconds(1));
      cluster.start(Role.COORDINATOR);
      awaitArchived(cluster, 1);
      CountDownLatch refused = new CountDownLatch(1);
      for (int loop = 0; loop < 8; loop++) {
        var _ =
            greedy.submit(() -> {
              while (!greedy.isShutdown()) {
                try {
                  archivedJobs(cluster.client());
                } catch (RestFailure e) {
                  refused.countDown();
                }
              }
              return true;
            });
      }
      Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> refused.getCount() == 0);

      for (int read = 0; read < 5; read++) {
        assertThat(archivedJobs(other)).hasSize(1);
      }
      greedy.shutdown();
    } finally {
      greedy.shutdownNow();
    }
  }

  /** Tries only once. */
  private static JsonNode archivedJobs(ClusterClient client) throws Exception {
    return ApiJson.tree(
        client
            .rest()
            .withTimeout(Duration.ZERO)
            .call(JobApi.LIST_JOBS, ListFilter.NONE.state("ARCHIVED"))
            .jobs());
  }

  private static List<String> awaitArchived(JvmCluster cluster, int jobs) {
    return Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> listed(cluster), ids -> ids.size() == jobs);
  }

  /** Returns the ids that the command prints; none while the archive cannot be read. */
  private static List<String> listed(JvmCluster cluster, String... options) throws IOException {
    String[] line =
        Stream.concat(Stream.of("job", "list", "--state", "archived", "--json"), Stream.of(options))
            .toArray(String[]::new);
    return StrictJson.mapper()
        .readTree(cluster.client().run(line).out())
        .path("jobs")
        .valueStream()
        .map(job -> job.path("jobId").asText())
        .toList();
  }

  private static void archiveCopies(JvmCluster cluster, String job, List<String> ids) {
    ConsumerRecord<String, byte[]> original =
        cluster.records(Topics.DEFAULT.archive()).records().stream()
            .filter(record -> record.key().startsWith(CopyJob.KIND))
            .findFirst()
            .orElseThrow();
    String json = new String(original.value(), UTF_8);
    try (var producer =
        new KafkaProducer<String, byte[]>(KafkaSettings.of(cluster.kafkaServers()).producer())) {
      for (String id : ids) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    Topics.DEFAULT.archive(),
                    original.key().replace(job, id),
                    json.replace(job, id).getBytes(UTF_8)));
      }
    }
  }

  /** Leaves out what an archived job has not, or has for itself. */
  private static JsonNode unchanged(JsonNode job) {
    ObjectNode copy = job.deepCopy();
    copy.remove("archived");
    copy.path("targets").forEach(target -> ((ObjectNode) target).remove("disks"));
    return copy;
  }
}
