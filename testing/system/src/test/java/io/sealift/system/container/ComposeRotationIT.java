package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.process.DiskImages;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Certificates are exchanged while a copy runs, as docs/reference/operations.md says, and it ends
 * right. Eleven containers are restarted, so it takes minutes.
 */
@OnContainers
class ComposeRotationIT {
  private static final int MEBIBYTES = 160;
  // A copy at this rate outlasts all restarts; afterwards it goes as fast as it can.
  private static final long RATE = 64 << 10;
  private static final List<String> NAMES =
      List.of(
          "broker-1",
          "broker-2",
          "broker-3",
          "coordinator",
          "agent-north",
          "agent-south",
          "agent-west");

  private ComposeCluster cluster;

  // Not in a constructor: JUnit makes instances of tests that it skips.
  @BeforeEach
  void start(ComposeCluster shared) {
    cluster = shared;
  }

  @Test
  void everyCertificateOfARunningCopyIsExchanged() {
    assertCopiesThrough(
        91,
        () -> {
          exchange(NAMES);
          restartAll();
        });
  }

  /**
   * As docs/reference/operations.md says: both are trusted until everybody has a certificate of the
   * new.
   */
  @Test
  void theAuthorityOfARunningCopyIsExchanged() {
    assertCopiesThrough(
        92,
        () -> {
          cluster.certificates("--rotate=ca");
          restartAll();
          cluster.certificates("--rotate=" + String.join(",", NAMES) + ",producer,monitor,admin");
          restartAll();
          cluster.certificates("--forget-old-ca");
          restartAll();
        });
  }

  private void exchange(List<String> names) {
    List<String> before = names.stream().map(cluster::fingerprint).toList();
    cluster.certificates("--rotate=" + String.join(",", names));
    assertThat(names).map(cluster::fingerprint).doesNotContainAnyElementsOf(before);
  }

  /** Each wave restarts at most one container of each kind, so the others of its kind go on. */
  private void restartAll() {
    List<String> north = cluster.containers("agent-north");
    List<String> south = cluster.containers("agent-south");
    List<String> west = cluster.containers("agent-west");
    restart(only("kafka-1"), only("coordinator-2"), north.get(0), south.get(0));
    restart(only("kafka-2"), only("coordinator-1"), north.get(1), west.get(0));
    restart(only("kafka-3"), south.get(1), west.get(1));
  }

  private String only(String service) {
    return cluster.containers(service).get(0);
  }

  private void restart(String... containers) {
    cluster.docker().call(Stream.concat(Stream.of("restart"), Stream.of(containers)).toList());
    Stream.of(containers).forEach(cluster::awaitHealth);
    cluster.awaitReplicas();
  }

  /** Each test needs its own seed, because a region would reuse an equal disk at once. */
  private void assertCopiesThrough(long seed, Runnable exchange) {
    Path disk = DiskImages.write(cluster.files().resolve("rotated.raw"), MEBIBYTES, seed);
    ClusterUser user = new ClusterUser(cluster);
    String imageId = user.importImage("north", disk);
    String jobId = user.copy(imageId, RATE, "south=alias/acs/ecs");

    exchange.run();

    // Waits for the health checks, and saves the present authorities.
    cluster.up();
    // It has read the old authority, and later tests need it.
    restart(only("prometheus"));
    ClusterUser again = new ClusterUser(cluster);
    assertThat(again.client().job(jobId).path("state").asText()).isEqualTo("RUNNING");
    again.unlimit(jobId);
    again.assertCopiesEqual(again.client().awaitSucceeded(jobId), disk);
  }
}
