package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Roles start in any order, and an agent serves its hosts while it cannot join the cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RoleStartIT {
  private static final String AGENT = "region-agent";
  private static final String SHOP = "shop";
  private static final String UNKNOWN = "the name is unknown here";
  private static final String BROKER = "kafka.test";
  private static final String KNOWN_NAMES = "127.0.0.1 localhost " + BROKER + "\n";
  private static final String JOINED = "region agent ready";

  private final Path work;
  private final JoinedSites sites;
  private final Path disk;
  private final Path names;

  RoleStartIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.sites = new JoinedSites(work, "localhost", "1d");
    this.disk = DiskImages.write(work.resolve("disk.raw"), 3, 1);
    this.names = names(SHOP);
    new CertificateDirectory(authority(), Instant.now(), Duration.ofDays(1))
        .issue("broker-1", Set.of("localhost", BROKER));
  }

  /** This file replaces the name service of the machine's roles. */
  private Path names(String machine) {
    return work.resolve(machine + ".hosts");
  }

  private Path authority() {
    return sites.directory(JoinedSites.SERVER).resolve("tls");
  }

  @AfterAll
  void stop() {
    sites.close();
  }

  @Test
  @Order(1)
  void anAgentAndACoordinatorWaitForTheBrokerAndForItsName() throws Exception {
    Files.writeString(names(JoinedSites.SERVER), "");
    SealiftProcess agent = launch(Role.agent(JoinedSites.SERVER));
    SealiftProcess coordinator = launch(Role.COORDINATOR);
    awaitLog(agent, UNKNOWN);
    awaitLog(coordinator, UNKNOWN);
    assertThat(agent.hasLine(SealiftProcess.READY)).as("ready without a view").isFalse();

    Files.writeString(names(JoinedSites.SERVER), KNOWN_NAMES);
    awaitLog(coordinator, "Connection refused");
    sites.start(Role.KAFKA);

    coordinator.awaitLine(SealiftProcess.READY);
    agent.awaitLine(SealiftProcess.READY);
    assertThat(coordinator.out()).containsOnlyOnce(UNKNOWN).containsOnlyOnce("Connection refused");
  }

  @Test
  @Order(2)
  void anAgentServesWithAnUnknownBrokerAndAnExpiredCertificateAndJoinsLater() throws Exception {
    joinShop();
    certifyShop(Instant.now().minus(Duration.ofDays(2)));
    Files.writeString(names, "");

    SealiftProcess agent = launch(Role.agent(SHOP));
    agent.awaitLine(SealiftProcess.READY);
    assertShopServes();

    Files.writeString(names, KNOWN_NAMES);
    awaitLog(agent, "check this machine's clock");
    assertShopServes();
    assertThat(agent.out()).containsOnlyOnce(UNKNOWN).doesNotContain(JOINED, "ERROR");

    certifyShop(Instant.now());
    awaitLog(agent, JOINED);
    sites.run("image", "verify", "web", "--region", SHOP);
    sites.stop(Role.agent(SHOP));
  }

  @Test
  @Order(3)
  void anAgentServesWhileItsNameLookupHangs() throws Exception {
    Files.delete(names);
    assertThat(new ProcessBuilder("mkfifo", names.toString()).start().waitFor()).isZero();

    SealiftProcess agent = launch(Role.agent(SHOP));

    Awaitility.await().atMost(ClusterClient.TIMEOUT).untilAsserted(this::assertShopServes);
    assertThat(agent.out()).doesNotContain(JOINED);
    sites.stop(Role.agent(SHOP));
    Files.delete(names);
  }

  @Test
  @Order(4)
  void theAgentOfARemovedRegionKeepsServingAlsoAfterARestart() throws Exception {
    SealiftProcess agent = sites.launch(Role.agent(SHOP));
    awaitLog(agent, JOINED);

    sites.run("region", "remove", SHOP, "--force");

    awaitLog(agent, "was removed from the cluster");
    assertShopServes();
    sites.stop(Role.agent(SHOP));
    assertThat(agent.awaitExit()).isZero();

    SealiftProcess again = sites.launch(Role.agent(SHOP));
    again.awaitLine(SealiftProcess.READY);
    assertShopServes();
    assertThat(again.out()).containsOnlyOnce("Kafka gives no access").doesNotContain(JOINED);
  }

  /** Leaves the agent stopped, with an image in its saved view. */
  private void joinShop() throws IOException {
    // On a busy machine, a new coordinator's first handshake can exceed the client's limit.
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .untilAsserted(() -> sites.run("region", "list"));
    sites.run(
        sites.on(
            SHOP,
            sites.add(SHOP) + " --set kafka.bootstrap-servers=localhost:" + sites.kafkaPort()));
    // Hosts save the agent's address, so its ports must survive a restart.
    Path file = sites.directory(SHOP).resolve(AGENT + ".properties");
    Files.writeString(
        file,
        Files.readString(file)
            .replace("control-port = 0", "control-port = " + FreePortFinder.any())
            .replace("block-port = 0", "block-port = " + FreePortFinder.any()));
    sites.start(Role.agent(SHOP));
    sites.run("image", "import", "--region", SHOP, "--name", "web", disk.toString());
    assertShopServes();
    sites.stop(Role.agent(SHOP));
  }

  /** Gives the agent a certificate for one day. */
  private void certifyShop(Instant from) throws IOException {
    RoleCertificateFiles role =
        new RoleCertificateFiles(sites.directory(SHOP).resolve("tls/agent"));
    Duration day = Duration.ofDays(1);
    role.write(
        new CertificateDirectory(authority(), from, day)
            .authority()
            .issue(TlsCertificate.commonNameOf(role.read()), List.of(), from, day));
  }

  private void assertShopServes() throws IOException {
    Path copy = work.resolve("copy.raw");
    Files.deleteIfExists(copy);
    sites.run("image", "export", "web", "--region", SHOP, "--output", copy.toString());
    DiskImages.assertSame(copy, disk);
  }

  private SealiftProcess launch(Role role) {
    return sites.launch(
        role,
        "env",
        "SEALIFT_KAFKA_BOOTSTRAP_SERVERS=%s:%d".formatted(BROKER, sites.kafkaPort()),
        "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + names(role.site()));
  }

  private static void awaitLog(SealiftProcess role, String text) {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .failFast(() -> assertThat(role.isAlive()).as("runs; %s", role.err()).isTrue())
        .untilAsserted(() -> assertThat(role.out()).contains(text));
  }
}
