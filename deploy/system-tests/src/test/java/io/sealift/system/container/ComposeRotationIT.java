package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.DiskImages;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Certificates are exchanged while a copy runs, as docs/reference/operations.md says, and it ends
 * right. Nine containers are restarted one after the other, so it takes minutes.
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
        () -> {
          for (String name : NAMES) {
            exchange(name);
            restart(name);
          }
        });
  }

  /**
   * As docs/reference/operations.md says: both are trusted until everybody has a certificate of the
   * new.
   */
  @Test
  void theAuthorityOfARunningCopyIsExchanged() {
    assertCopiesThrough(
        () -> {
          cluster.certificates("--rotate=ca");
          NAMES.forEach(this::restart);
          cluster.certificates("--rotate=" + String.join(",", NAMES) + ",producer,monitor,admin");
          NAMES.forEach(this::restart);
          cluster.certificates("--forget-old-ca");
          NAMES.forEach(this::restart);
        });
  }

  private void exchange(String name) {
    String before = cluster.fingerprint(name);
    cluster.certificates("--rotate=" + name);
    assertThat(cluster.fingerprint(name)).as(name).isNotEqualTo(before);
  }

  private void restart(String name) {
    for (String container : containersOf(name)) {
      cluster.docker().call("restart", container);
      cluster.awaitHealth(container);
    }
    if (name.startsWith("broker")) {
      cluster.awaitReplicas();
    }
  }

  private void assertCopiesThrough(Runnable exchange) {
    Path disk = DiskImages.write(cluster.files().resolve("rotated.raw"), MEBIBYTES, 91);
    ClusterUser user = new ClusterUser(cluster, "coordinator-1");
    String imageId = user.importImage("north", disk);
    String jobId = user.copy(imageId, RATE, "south=alias/acs/ecs");

    exchange.run();

    // A coordinator's port is another one since its restart.
    cluster.up();
    ClusterUser again = new ClusterUser(cluster, "coordinator-1");
    assertThat(again.client().job(jobId).path("state").asText()).isEqualTo("RUNNING");
    again.unlimit(jobId);
    again.assertCopiesEqual(again.client().awaitSucceeded(jobId), disk);
  }

  // One after the other: the others of its kind go on meanwhile.
  private List<String> containersOf(String name) {
    if (name.equals("coordinator")) {
      return List.of(
          cluster.containers("coordinator-2").get(0), cluster.containers("coordinator-1").get(0));
    }
    return cluster.containers(name.replace("broker", "kafka"));
  }
}
