package io.sealift.system.container;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.net.kafka.Topics;
import io.sealift.security.authority.LoginString;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.harness.Unchecked;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    assertOnlyLoopbackIsPublished(cluster);
    assertMonitoringAsksForThePassword(cluster);
    assertSecretsArePrivate(cluster);
    assertABackupRestoresAKeyRing(cluster);
  }

  private static void assertOnlyLoopbackIsPublished(ComposeCluster cluster) {
    assertThat(
            cluster.containers().stream().flatMap(id -> cluster.docker().call("port", id).lines()))
        .map(line -> line.replaceFirst("/tcp -> 127\\.0\\.0\\.1:\\d+$", ""))
        .containsExactlyInAnyOrder("3000", "8080", "9090", "9095", "9095", "9095");
  }

  private static void assertMonitoringAsksForThePassword(ComposeCluster cluster)
      throws IOException {
    String password = Files.readString(cluster.monitoringPassword()).strip();
    for (URI url :
        List.of(
            cluster.published("http", "prometheus", 9090).resolve("/api/v1/labels"),
            cluster.published("http", "grafana", 3000).resolve("/api/search"))) {
      assertThat(ComposePrometheus.get(url, "").statusCode()).as("%s", url).isEqualTo(401);
      assertThat(ComposePrometheus.get(url, "admin").statusCode()).as("%s", url).isEqualTo(401);
      assertThat(ComposePrometheus.get(url, password).statusCode()).as("%s", url).isEqualTo(200);
    }
    for (String service : List.of("prometheus", "grafana")) {
      assertThat(cluster.compose("exec", "-T", service, "cat", "/proc/1/status"))
          .containsPattern("Uid:(\\s+[1-9]\\d*){4}");
      assertThat(cluster.docker().call("inspect", cluster.containers(service).getFirst()))
          .doesNotContain(password);
    }
  }

  private void assertSecretsArePrivate(ComposeCluster cluster) throws IOException {
    assertThat(Files.getPosixFilePermissions(cluster.monitoringPassword()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    cluster.shell(
        directory,
        """
        inside() { docker compose exec -T "$@"; }
        test "$(inside coordinator-1 stat -c %a coordinator/recovery.key)" = 600
        test "$(inside grafana sh -c 'stat -c %a /etc/sealift/login/*' | uniq)" = 600
        test "$(inside agent-north find keys store password -type f -name 'password*' -printf '%p %m')" = 'password/password 600'
        test "$(inside agent-north stat -c %m password/password)" = /var/lib/sealift/password
        test -z "$(grep -rl 'PRIVATE KEY' files | xargs -I@ find @ -perm /077)"
        """);
  }

  /** Restores into empty directories, because other tests need the cluster. */
  private void assertABackupRestoresAKeyRing(ComposeCluster cluster) {
    cluster.shell(
        directory,
        """
        %s >recovery.key
        "$(dirname "$COMPOSE_FILE")/backup" sealift.backup
        chmod 644 sealift.backup
        docker compose run --rm --no-deps -T --volume "$PWD/sealift.backup:/tmp/sealift.backup:ro" --entrypoint bash \\
          -e SEALIFT_AGENT_STORE_DIRECTORY=/tmp/store -e SEALIFT_AGENT_KEY_RING_DIRECTORY=/tmp/keys \\
          -e SEALIFT_KEYS_PASSWORD_FILE=/tmp/password/password agent-north -c \\
          'sealift restore /tmp/sealift.backup --recovery-key - && cmp /tmp/password/password password/password' <recovery.key
        """
            .formatted(
                Unchecked.get(() ->
                    PageCommands.find("guides/containers.md", "cat coordinator/recovery.key"))));
  }

  @Test
  void aCommandUsesTheCallersLoginAndNeverFallsBackToTheAdministrator(ComposeCluster cluster) {
    ClusterClient client = new ClusterUser(cluster).client();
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

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
  void theBrokersAcceptEachCompression(String compression, ComposeCluster cluster)
      throws Exception {
    cluster.shell(directory, "./sealift compose account key-create administrator --kafka producer");
    Properties settings = new Properties();
    try (Reader file =
        Files.newBufferedReader(directory.resolve("files/producer/java.properties"))) {
      settings.load(file);
    }
    settings.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, compression);

    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer())) {
      assertThat(
              producer.send(
                  new ProducerRecord<>(
                      Topics.DEFAULT.copyRequests(), compression, new byte[1_000])))
          .succeedsWithin(ComposeCluster.TIMEOUT);
    }
  }

  @Test
  void aSavedLoginIsPrivateWithoutUmask(ComposeCluster cluster) throws IOException {
    cluster.shell(
        directory,
        """
        umask 022
        ./sealift compose account key-create administrator --allow pull >files/redirected.login
        docker compose run --rm -T sealift account key-create administrator --allow pull --output saved.login
        """);

    for (String name :
        List.of("files/redirected.login", "files/saved.login", "client/client.env")) {
      assertThat(
              PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))))
          .as(name)
          .isEqualTo("rw-------");
    }
  }
}
