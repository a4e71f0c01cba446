package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.ComposeCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the credentials of a role open at the brokers. */
@OnContainers
class ComposeAccessIT {
  @Test
  void anAgentReadsItsOwnRegionsTasksAndNoOthers(ComposeCluster cluster) {
    assertThat(
            allowed(
                cluster,
                "tls-agent-north",
                "read:sealift.copy-tasks.north",
                "read:sealift.copy-tasks.south",
                "read:sealift.views.north",
                "read:sealift.views.south",
                "read:sealift.journal"))
        .containsExactly("read:sealift.copy-tasks.north", "read:sealift.views.north");
  }

  @Test
  void aProducerWritesRequestsAndReadsEventsAndNothingElse(ComposeCluster cluster) {
    assertThat(
            allowed(
                cluster,
                "tls-producer",
                "write:sealift.copy-requests",
                "write:sealift.copy-tasks.south",
                "write:sealift.reports.south",
                "read:sealift.job-events",
                "read:sealift.copy-requests"))
        .containsExactly("write:sealift.copy-requests", "read:sealift.job-events");
  }

  @Test
  void anAgentWritesItsRegionsReportsAndNoTasks(ComposeCluster cluster) {
    assertThat(
            allowed(
                cluster,
                "tls-agent-north",
                "write:sealift.reports.north",
                "write:sealift.reports.south",
                "write:sealift.agents.south",
                "write:sealift.copy-tasks.north",
                "write:sealift.journal",
                "write:sealift.copy-requests"))
        .containsExactly("write:sealift.reports.north");
  }

  /** Which of these wishes somebody in the region north is granted with these credentials. */
  private static List<String> allowed(
      ComposeCluster cluster, String credentials, String... wishes) {
    // Kafka's own image has an older Java than the probe needs.
    String agent = cluster.containers("agent-north").getFirst();
    String image = cluster.docker().call("inspect", "--format={{.Image}}", agent).strip();
    List<String> line =
        new ArrayList<>(
            List.of(
                "run",
                "--rm",
                "--network=" + cluster.network("region-north"),
                "--volume=" + cluster.network(credentials) + ":/var/lib/sealift/tls:ro",
                "--volume="
                    + absolute("../../deploy/compose/admin.properties")
                    + ":/client.properties:ro",
                "--volume=" + absolute("target/test-classes") + ":/tests:ro",
                "--entrypoint=java",
                image,
                "-XX:TieredStopAtLevel=1",
                // Only what the probe says counts.
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-cp",
                "/tests:/opt/sealift/lib/*",
                AccessProbe.class.getName(),
                "kafka-1:9092",
                "/client.properties"));
    line.addAll(List.of(wishes));
    return cluster.docker().call(line).lines().toList();
  }

  private static Path absolute(String path) {
    return Path.of(path).toAbsolutePath().normalize();
  }
}
