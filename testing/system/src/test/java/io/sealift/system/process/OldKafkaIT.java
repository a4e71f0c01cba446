package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.system.cluster.ClusterClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Real brokers that Sealift cannot use, which Maven fetches: the last release that is too old, the
 * last one of Kafka 3, and a new one whose features were never upgraded.
 */
class OldKafkaIT {
  @SuppressWarnings("InlineFormatString") // It is too long to read inside a call.
  private static final String SETTINGS =
      """
      node.id=1
      process.roles=broker,controller
      listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
      controller.listener.names=CONTROLLER
      controller.quorum.voters=1@%2$s
      log.dirs=data
      """;

  @ParameterizedTest
  @CsvSource({
    "4.1.2, 4.1, is too old; upgrade it to Kafka 4.2 or newer",
    "3.9.1, 3.9, is too old; upgrade it to Kafka 4.2 or newer",
    "4.4.0, 4.0, --command-config FILE upgrade --feature share.version=1"
  })
  void itIsRefusedInOneLineBeforeAnythingIsCreated(
      String version, String features, String advice, @TempDir Path work) throws Exception {
    String address = "127.0.0.1:" + FreePortFinder.any();
    Files.writeString(
        work.resolve("broker.properties"),
        SETTINGS.formatted(address, "127.0.0.1:" + FreePortFinder.any()));
    Files.copy(Path.of("src/test/resources/plain-kafka/pom.xml"), work.resolve("pom.xml"));
    Workplace place = new Workplace(work, Map.of("MAVEN_OPTS", "-XX:TieredStopAtLevel=1"));
    place.run(
        "mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"
            + " -Dmdep.outputFile=jars -Dkafka.version="
            + version);
    String java = "java -Xmx512m -XX:TieredStopAtLevel=1 -cp $(cat jars) ";
    place.run(
        java
            + "kafka.tools.StorageTool format -t U2VhbGlmdE9sZEthZmthXw -c broker.properties"
            + " --release-version "
            + features);

    try (SealiftProcess broker = place.start(java + "kafka.Kafka broker.properties");
        Admin admin = Admin.create(KafkaSettings.of(address).admin(ClusterClient.TIMEOUT))) {
      assertThat(admin.describeCluster().nodes().get()).as(broker.err()).hasSize(1);
      Terminal user = new Terminal(work, Map.of());
      Path trial = work.resolve("trial");
      Path settings =
          Files.writeString(
              work.resolve("coordinator.properties"),
              "regions=a%nkafka.bootstrap-servers=%s%ncoordinator.data-directory=%s%n"
                  .formatted(address, work.resolve("coordinator")));

      for (Terminal.Ended ended :
          List.of(
              user.run("init", "kafka", "--regions=a", "--bootstrap-servers", address),
              user.run("up", "--dir", trial.toString(), "--kafka", address),
              user.run("coordinator", "--config", settings.toString()))) {
        assertThat(ended.exitCode()).isNotZero();
        assertThat(ended.err())
            .hasLineCount(1)
            .contains(address + " " + advice)
            .doesNotContain("Exception");
      }
      assertThat(admin.listTopics().names().get()).isEmpty();
      assertThat(trial).doesNotExist();
    }
  }
}
