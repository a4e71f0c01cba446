package io.sealift.system.process;

import static io.sealift.system.harness.JoinedSites.SERVER;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.fault.WallClocks;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clocks of a server and of a site are wrong for a while. No person intervenes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WrongClockIT {
  private static final String COORDINATOR = "coordinator";
  private static final String SHOP = "shop";
  private static final Duration JUMP = Duration.ofDays(400);

  private final Path work;
  private final JoinedSites sites;
  private final Terminal terminal;
  private final WallClocks clocks;
  private int copies;

  WrongClockIT(@TempDir Path work) throws IOException {
    this.work = work;
    // With this lifetime, the coordinator looks for certificates to renew every ten seconds.
    this.sites = new JoinedSites(work, "localhost", "5m");
    this.terminal = sites.terminal();
    this.clocks = new WallClocks(work);
  }

  @BeforeAll
  void needsACompiler() {
    requireSoftware(clocks.arePossible(), "cc is missing");
  }

  @AfterAll
  void stop() {
    sites.close();
  }

  @Test
  @Order(1)
  void aServerWithCertificatesFrom1970Starts() throws Exception {
    var old =
        new CertificateDirectory(
            sites.directory(SERVER).resolve("tls"), Instant.EPOCH, Duration.ofDays(1));
    for (String name : List.of("broker-1", COORDINATOR, "admin", "agent")) {
      RoleCertificateFiles role = old.role(name);
      old.issue(role, TlsCertificate.commonNameOf(role.read()), role.hosts());
    }

    startServer();

    eventually(() -> terminal.here("region", "list"));
    sites.join(SHOP);
    launch(Role.agent(SHOP)).awaitLine(SealiftProcess.READY);
    assertCopies();
  }

  @Test
  @Order(2)
  void aJumpOfTheServersClockIsNamedAndDestroysNothing() throws Exception {
    importVersion("web");
    importVersion("web");
    terminal.here("image", "replicate", "web", "--to", SERVER, "--keep", "1");
    String key = terminal.here("key", "create", "--region", SERVER).findPath("keyId").asText();
    terminal.here("key", "schedule-deletion", key, "--days", "7");
    Instant future = Instant.now().plus(JUMP);

    clocks.set(SERVER, JUMP);
    eventually(() -> assertThat(certificate(COORDINATOR).expiresAt()).isAfter(future));
    Map<String, String> environment = new HashMap<>(clocks.environment(SERVER));
    environment.put("XDG_CONFIG_HOME", work.resolve("config").toString());
    Terminal atServer = new Terminal(work, environment);
    eventually(() ->
        assertThat(atServer.run("status").out())
            .contains("The coordinator's clock is 400 days ahead"));
    assertThat(terminal.runHere("status").err()).contains("this server's clock, which shows");
    clocks.set(SERVER, Duration.ZERO);

    eventually(() ->
        assertThat(terminal.runHere("status", "--json").succeeded().out())
            .doesNotContain("CLOCK_", "RECONNECTING"));
    assertCopies();
    terminal.here("image", "verify", "web:1", "--region", SERVER);
    assertThat(terminal.here("key", "list").toString()).contains(key);
    assertThat(newestTimestamp(Topics.DEFAULT.journal())).isBefore(Instant.now().plusSeconds(60));
  }

  @Test
  @Order(3)
  void aSiteWithAWrongClockIsNamedAndReconnectsAfterTheCorrection() throws Exception {
    clocks.set(SHOP, Duration.ofDays(-3));
    eventually(() ->
        assertThat(terminal.runHere("status").out()).contains("in region shop is 3 days behind"));

    // For the site, the broker's certificate has expired now. The step back ends its connections.
    clocks.set(SHOP, Duration.ofDays(4_000));
    eventually(() -> assertThat(terminal.runHere("status").out()).doesNotContain("3 days behind"));
    clocks.set(SHOP, Duration.ofDays(3_000));
    eventually(() ->
        assertThat(terminal.runHere("status", "--json").out())
            .containsAnyOf("RECONNECTING", "shop is offline"));
    clocks.set(SHOP, Duration.ZERO);

    eventually(() ->
        assertThat(terminal.runHere("status", "--json").succeeded().out())
            .doesNotContain("CLOCK_", "RECONNECTING"));
    assertCopies();
  }

  @ParameterizedTest
  @ValueSource(ints = {-20_000, 4_000})
  @Order(4)
  void aServerThatStartsWithAWrongClockRecovers(int days) throws Exception {
    sites.stop(Role.agent(SERVER), Role.COORDINATOR, Role.KAFKA);
    clocks.set(SERVER, Duration.ofDays(days));
    startServer();

    clocks.set(SERVER, Duration.ZERO);

    eventually(() ->
        assertThat(terminal.runHere("status", "--json").succeeded().out())
            .doesNotContain("CLOCK_", "RECONNECTING"));
    assertCopies();
    terminal.here("image", "verify", "web:1", "--region", SERVER);
    assertThat(newestTimestamp(Topics.DEFAULT.journal())).isBefore(Instant.now().plusSeconds(60));
  }

  /**
   * A service manager would restart the broker until the coordinator has renewed its certificate.
   */
  private void startServer() {
    SealiftProcess coordinator = launch(Role.COORDINATOR);
    eventually(() -> assertThat(coordinator.out()).contains("waiting for Kafka"));
    List.of(launch(Role.KAFKA), coordinator, launch(Role.agent(SERVER)))
        .forEach(role -> role.awaitLine(SealiftProcess.READY));
  }

  private SealiftProcess launch(Role role) {
    List<String> wrapper = new ArrayList<>(List.of("env"));
    clocks.environment(role.site()).forEach((name, value) -> wrapper.add(name + "=" + value));
    return sites.launch(role, wrapper.toArray(String[]::new));
  }

  private RoleCertificateFiles certificate(String role) {
    return new RoleCertificateFiles(sites.directory(SERVER).resolve("tls").resolve(role));
  }

  private Instant newestTimestamp(String topic) throws Exception {
    var kafka =
        new KafkaSettings(
            "localhost:" + sites.kafkaPort(),
            RoleCertificateFiles.clientProperties(certificate("admin").directory()));
    TopicPartition partition = new TopicPartition(topic, 0);
    try (Admin admin = Admin.create(kafka.admin())) {
      return Instant.ofEpochMilli(
          admin
              .listOffsets(Map.of(partition, OffsetSpec.maxTimestamp()))
              .partitionResult(partition)
              .get()
              .timestamp());
    }
  }

  private void importVersion(String name) throws IOException {
    Path disk = DiskImages.write(work.resolve(++copies + ".raw"), 1, copies);
    terminal.here("image", "import", "--region", SERVER, "--name", name, disk.toString());
  }

  private void assertCopies() throws IOException {
    String name = "copy" + copies;
    importVersion(name);
    terminal.here("image", "copy", name, "--to", SHOP);
    eventually(() -> terminal.here("image", "verify", name, "--region", SHOP));
  }

  private static void eventually(ThrowingRunnable check) {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(check);
  }
}
