package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.SOUTH;

import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Principals;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;

/**
 * A cluster whose south is a branch. Its hosts reach the coordinator, and its agent finds Kafka,
 * only through a link that a test can cut.
 */
final class Branch implements AutoCloseable {

  private final Path work;

  private final JvmCluster cluster;
  private final RegionAgentSettings.Ports ports;
  private Relay toKafka;
  private Relay toCoordinator;

  /** Gives the south's agent the relay as its first address of Kafka. */
  private record LinkedKafka(ClearKafka kafka, int port) implements TestKafka {
    @Override
    public String bootstrapServers() {
      return kafka.bootstrapServers();
    }

    @Override
    public KafkaSettings clientOf(String principal) {
      return principal.equals(Principals.agent(new RegionId(SOUTH)))
          ? KafkaSettings.of(Relay.HOST + ":" + port)
          : kafka.clientOf(principal);
    }

    @Override
    public void close() {
      kafka.close();
    }
  }

  Branch(Path work) throws Exception {
    this.work = work;
    ClearKafka kafka = new ClearKafka(work.resolve("kafka"));
    toKafka = new Relay(URI.create("kafka://" + kafka.bootstrapServers()).getPort());
    cluster =
        JvmCluster.with()
            .kafka(new LinkedKafka(kafka, toKafka.port()))
            .open(work.resolve("cluster"));
    toCoordinator = new Relay(cluster.endpoint().getPort());
    int blockPort = FreePortFinder.any();
    // As at a real site, the agent has the same address after a restart.
    ports =
        new RegionAgentSettings.Ports(
            blockPort, FreePortFinder.anyBut(blockPort), 0, Optional.empty(), Optional.empty());
    cluster.stop(Role.agent(SOUTH));
    cluster.startAgent(Role.agent(SOUTH), ports);
  }

  JvmCluster cluster() {
    return cluster;
  }

  /** Creates an access key that may pull in the south, and logs a new host in with it. */
  BranchHost host(String account, String... options) throws IOException {
    List<String> create =
        new ArrayList<>(
            List.of("account", "key-create", account, "--allow=pull", "--region=south", "--json"));
    create.addAll(List.of(options));
    AccessKey key =
        ClusterClient.accessKey(cluster.client().run(create.toArray(String[]::new)).json());
    return BranchHost.logIn(
        Files.createDirectory(work.resolve(key.id())),
        "http://%s:%d".formatted(Relay.HOST, toCoordinator.port()),
        key);
  }

  /** The bytes between the hosts and the coordinator so far. */
  long bytesOfHosts() {
    return toCoordinator.bytes();
  }

  /** The agent keeps the connections that it has to Kafka, until its next restart. */
  void cutLink() {
    toKafka.close();
    toCoordinator.close();
  }

  void restoreLink() throws IOException {
    toKafka = new Relay(toKafka.port());
    toCoordinator = new Relay(toCoordinator.port());
  }

  /** Returns when the agent serves hosts, whether or not it can join the cluster. */
  void restartAgent() throws IOException {
    cluster.stop(Role.agent(SOUTH));
    cluster.startsAlone = true;
    cluster.startAgent(Role.agent(SOUTH), ports);
  }

  /** Says why the coordinator counts the south as behind. */
  Optional<String> behind() {
    return cluster.client().awaitSites().sites().stream()
        .filter(site -> site.region().value().equals(SOUTH))
        .findFirst()
        .orElseThrow()
        .behind();
  }

  void awaitCaughtUp() {
    Awaitility.await("the south's view")
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> cluster.isReady(SOUTH, 1) && behind().isEmpty());
  }

  @Override
  public void close() {
    cluster.close();
    cutLink();
  }
}
