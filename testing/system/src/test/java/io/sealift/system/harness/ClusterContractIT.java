package io.sealift.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.cluster.ClusterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The two drivers that need neither root nor Docker start and stop roles in the same way. */
class ClusterContractIT {
  private static final Role AGENT = Role.agent("north");

  @Test
  void rolesInTheJvmRestartWithTheirData(@TempDir Path work) throws IOException {
    try (Cluster cluster = JvmCluster.open(work)) {
      assertRolesRestart(cluster);
    }
  }

  @Test
  void processesRestartWithTheirData(@TempDir Path work) throws IOException {
    try (Cluster cluster = new JoinedSites(work, "127.0.0.1", "365d")) {
      cluster.start(Role.headOffice());
      assertRolesRestart(cluster);
    }
  }

  private static void assertRolesRestart(Cluster cluster) throws IOException {
    awaitAgents(cluster, 1);
    cluster.run("account", "create", "survivor");
    cluster.stop(AGENT);
    awaitAgents(cluster, 0);

    cluster.stop(Role.COORDINATOR);
    cluster.start(Role.COORDINATOR, AGENT);

    awaitAgents(cluster, 1);
    assertThat(cluster.run("account", "list").toString()).contains("survivor");
  }

  private static void awaitAgents(Cluster cluster, int count) {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> cluster.run("region", "list").requiredAt("/regions/0/agents").asInt() == count);
  }
}
