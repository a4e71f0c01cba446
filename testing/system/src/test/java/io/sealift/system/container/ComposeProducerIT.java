package io.sealift.system.container;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.security.authority.LoginString;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A third-party producer on the host, and the logins of the command line's container. */
@OnContainers
class ComposeProducerIT {
  @TempDir Path directory;

  @Test
  void theCommandsOfTheReadmeCopyAndCancelAndPrometheusShowsBoth(ComposeCluster cluster)
      throws IOException {
    requireSoftware(
        Shell.exitCode("/usr/bin/python3", "-c", "import confluent_kafka") == 0,
        "confluent-kafka is not installed");
    List<String> commands =
        PageCommands.of(Path.of("../../README.md"), "Compose, a Kafka producer and dashboards");
    // ComposeCluster has run the first one. Another test has an image "web".
    assertThat(commands)
        .hasSize(6)
        .first()
        .asString()
        .endsWith("docker compose up --detach --wait");
    String rest =
        String.join("\n", commands.subList(1, 6))
            .replace("web", "shop")
            .replace("../", "PATH=/usr/bin deploy/");

    String printed = cluster.shell(directory, rest).out();

    assertThat(printed)
        .containsPattern("(?s)south: [1-9]\\d? %.*job.succeeded.*west: [1-9]\\d %.*job.cancelled");
    ComposePrometheus prometheus = new ComposePrometheus(cluster);
    for (String query :
        List.of(
            "sealift_targets{region='south',state='AVAILABLE'} > 0",
            "sealift_targets{region='west',state='CANCELLED'} > 0",
            "sum without (month) (sealift_region_received_bytes{region='south'}) >= 2^26")) {
      Awaitility.await(query).atMost(ComposeCluster.TIMEOUT).until(() -> prometheus.answers(query));
    }
    for (String broker : List.of("kafka-1", "kafka-2", "kafka-3")) {
      assertThat(cluster.docker().call("port", cluster.containers(broker).get(0)))
          .matches("9095/tcp -> 127.0.0.1:\\d+");
    }
  }

  @Test
  void aCommandUsesTheCallersLoginAndNeverFallsBackToTheAdministrator(ComposeCluster cluster) {
    ClusterClient client = new ClusterUser(cluster, "coordinator-1").client();
    String login =
        new LoginString(
                "https://127.0.0.1:1", client.createAccount("caller", "OPERATOR"), List.of())
            .text();

    Terminal.Ended ended =
        cluster.shell(
            directory,
            "for login in %s ''; do if SEALIFT_LOGIN=$login ./sealift compose account list; then exit 1; fi; done"
                .formatted(login));

    assertThat(ended.err()).containsSubsequence("administrator", "SEALIFT_LOGIN is not a login");
  }
}
