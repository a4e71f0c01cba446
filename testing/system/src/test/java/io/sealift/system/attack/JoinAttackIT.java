package io.sealift.system.attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.sealift.client.ClientSettings;
import io.sealift.client.SavedContexts;
import io.sealift.model.RegionId;
import io.sealift.net.dial.ServerCertificateProbe;
import io.sealift.net.kafka.ClusterProvisioner;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.CertificateFiles;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.errors.AuthorizationException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Attacks the joining of sites. Meanwhile, the cluster's certificates last two minutes, and a copy
 * runs.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class JoinAttackIT {
  private static final Duration LIFETIME = Duration.ofMinutes(2);

  private final Path work;
  private final JoinedSites sites;
  private final ClusterClient client;
  private final Path disk;
  private final Map<String, Set<Instant>> expiries = new ConcurrentHashMap<>();
  private final Worker watch = SystemRuntime.INSTANCE.worker("expiries");
  private String used = "";
  private String image = "";

  JoinAttackIT(@TempDir Path work) throws Exception {
    this.work = work;
    disk = DiskImages.write(work.resolve("disk.raw"), 96, 45);
    sites = new JoinedSites(work, "127.0.0.1", LIFETIME.toSeconds() + "s");
    client = new ClusterClient(sites.login());
  }

  @BeforeAll
  void start() throws Exception {
    sites.start(Role.headOffice());
    used = sites.add("south");
    sites.run(sites.on("south", used));
    sites.start(Role.agent("south"));
    watch.repeat(
        Duration.ZERO,
        Duration.ofSeconds(2),
        () ->
            client
                .get("/v1/certificates")
                .path("certificates")
                .forEach(each ->
                    expiries
                        .computeIfAbsent(
                            each.path("holder").asText(), holder -> ConcurrentHashMap.newKeySet())
                        .add(Instant.parse(each.path("expiresAt").asText()))));
    image = client.importImage("north", "web", disk);
  }

  @AfterAll
  void stop() {
    watch.close();
    sites.close();
  }

  private void assertRefused(String command, String reason) {
    Terminal.Ended run = sites.terminal().runHere(sites.on("stranger", command));
    assertThat(run.err()).contains(reason).doesNotContain("sl1.");
    assertThat(run.exitCode()).isNotZero();
    assertThat(sites.directory("stranger")).doesNotExist();
  }

  private static JoinToken token(String command) {
    return JoinToken.parse(command.substring(command.lastIndexOf(' '))).orElseThrow();
  }

  private RoleCertificateFiles southCertificate() {
    return new RoleCertificateFiles(sites.directory("south").resolve("tls/agent"));
  }

  @Test
  @Order(1)
  void aUsedTokenWorksOnlyForItsMachine() throws IOException {
    PublicKey key = southCertificate().read().getPublicKey();

    assertRefused(used, "was used by another machine");
    sites.run(sites.on("south", used));

    assertThat(southCertificate().read().getPublicKey()).isEqualTo(key);
    assertThat(sites.directory("north").resolve("audit/coordinator.jsonl"))
        .content()
        .contains("POST /v1/join")
        .doesNotContain(token(used).secret());
  }

  @Test
  @Order(1)
  void aJoinedLoginOnlyPullsAtItsSiteAndTheAgentCannotGetIt() throws Exception {
    Terminal user = sites.terminal();
    Map<String, String> login =
        SavedContexts.of(Map.of("XDG_CONFIG_HOME", work.resolve("config").toString()))
            .variables("south");
    user.here("image", "list", "--region", "south", "--context", "south");
    assertThat(user.runHere("image", "show", image, "--context", "south").exitCode()).isNotZero();
    assertThat(user.runHere("region", "add", "south", "--context", "south").err())
        .contains("pull in south");

    // The agent has the machine's key, and may have seen the token among the arguments.
    Terminal agent = new Terminal(work, Map.of("HOME", work.resolve("agent").toString()));
    assertThat(agent.runHere(sites.on("south", used)).out()).contains("no login was saved");

    AccessKey key = ClientSettings.accessKey(login);
    assertThat(sites.directory("north").resolve("audit/coordinator.jsonl"))
        .content()
        .containsPattern("POST /v1/join.*" + key.id())
        .doesNotContain(key.secret());
  }

  @Test
  @Order(1)
  void lateAlteredAndForeignTokensAreRefused() throws Exception {
    String good = sites.add("west");
    JsonNode late =
        client.post(
            "/v1/regions/west/join-tokens", ClusterClient.object().put("expiresInSeconds", 1));
    Awaitility.await()
        .until(() -> Instant.now().isAfter(Instant.parse(late.path("expiresAt").asText())));
    JoinToken own = token(good);
    JoinToken foreign =
        JoinToken.create(
            CertificateAuthority.create("other", Instant.now(), LIFETIME).certificate());

    assertRefused(late.path("command").asText(), "expired on");
    assertRefused(good.replace(own.secret(), foreign.secret()), "is unknown to this cluster");
    assertRefused(good.replace(own.authority(), foreign.authority()), "another authority");
    assertRefused(good.replace(own.text(), foreign.text()), "another authority");
    assertRefused(good.substring(0, good.length() - 1), "is not a join token");
    sites.run(sites.on("west", good));
  }

  @Test
  @Order(1)
  void aServerThatOnlyShowsTheAuthorityGetsNoToken() throws Exception {
    String command = sites.add("south");
    TlsCertificate foreign =
        new CertificateAuthority(CertificateAuthority.create("other", Instant.now(), LIFETIME))
            .issue("coordinator", List.of("127.0.0.1"), Instant.now(), LIFETIME);
    Path ofSite = southCertificate().directory().resolve(RoleCertificateFiles.KEY_AND_CERTIFICATE);

    assertImpostorFails(
        command, foreign, "another authority, so no secret was sent: a proxy or firewall ends TLS");
    assertImpostorFails(
        command,
        new CertificateFiles(ofSite, ofSite).load(Instant.now()),
        "subject alternative names");
  }

  private void assertImpostorFails(String command, TlsCertificate shown, String reason)
      throws Exception {
    byte[] authority = StrictJson.mapper().writeValueAsBytes(client.get("/v1/authority"));
    List<String> requests = new CopyOnWriteArrayList<>();
    HttpsServer impostor =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    impostor.setHttpsConfigurator(
        new HttpsConfigurator(ServerCertificateProbe.trustingAll(Optional.of(shown))));
    impostor.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, authority.length);
            exchange.getResponseBody().write(authority);
          }
        });
    impostor.start();
    try {
      assertRefused(command.replaceFirst(":\\d+", ":" + impostor.getAddress().getPort()), reason);
    } finally {
      impostor.stop(0);
    }
    assertThat(requests).containsExactly("/v1/authority");
  }

  @Test
  @Order(1)
  void aFurtherAgentNeedsTheStoreAndTheKeyRing() throws IOException {
    String command = sites.add("south");
    String withStore = command + " --store " + sites.directory("south").resolve("store");

    assertRefused(command + " --force", "is not the store of region south");
    assertRefused(withStore, "is not the key ring of region south");
    String withRing = withStore + " --key-ring " + sites.directory("south").resolve("keys");
    assertRefused(withRing, "password is missing; copy it from another agent");
    Files.copy(
        sites.directory("south").resolve("key-ring/password"),
        Files.createDirectories(sites.directory("second").resolve("key-ring")).resolve("password"));
    sites.run(sites.on("second", withRing));
  }

  @Test
  @Order(2)
  void copiesRunThroughThreeRenewalsOfEveryCertificate() throws Exception {
    String slowJob =
        client.submit(ClusterClient.copy(image, "north", "south").put("maxBytesPerSecond", 65_536));
    expiries.clear();
    String small =
        client.importImage("north", "small", DiskImages.write(work.resolve("small.raw"), 2, 46));
    // The broker, both uses at the coordinator, and two agents.
    Awaitility.await()
        .atMost(LIFETIME.multipliedBy(3))
        .pollInterval(Duration.ofSeconds(5))
        .untilAsserted(() -> {
          client.awaitSucceeded(client.submit(ClusterClient.newCopy(small, "north", "south")));
          assertThat(expiries.values())
              .hasSize(5)
              .allMatch(ends -> ends.size() > 3 && Collections.min(ends).isBefore(Instant.now()));
        });
    watch.close();
    // Every client needs new connections now, and its first certificate has expired.
    sites.stop(Role.KAFKA);
    sites.start(Role.KAFKA);
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() ->
            sites.terminal().runHere("job", "limit", slowJob, "--max-rate", "1G").exitCode() == 0);

    client.awaitSucceeded(slowJob);
    assertThat(client.get("/v1/jobs").path("jobs"))
        .extracting(job -> job.path("state").asText())
        .containsOnly("SUCCEEDED");
  }

  @Test
  @Order(3)
  void aSiteWithAnExpiredCertificateJoinsAgainAndKeepsItsImages() throws Exception {
    String job = client.submit(ClusterClient.newCopy(image, "north", "south"));
    client.awaitSucceeded(job);
    sites.stop(Role.agent("south"));
    Instant yesterday = Instant.now().minus(Duration.ofDays(1));
    southCertificate()
        .write(
            new CertificateDirectory(sites.directory("north").resolve("tls"), yesterday, LIFETIME)
                .authority()
                .issue(
                    TlsCertificate.commonNameOf(southCertificate().read()),
                    List.of(),
                    yesterday,
                    LIFETIME));
    SealiftProcess refused = sites.launch(Role.agent("south"));
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .untilAsserted(() -> assertThat(refused.out()).contains("expired on", "sealift join"));
    assertThat(refused.out()).doesNotContain("region agent ready");
    sites.stop(Role.agent("south"));

    sites.join("south");
    sites.start(Role.agent("south"));

    DiskImages.assertSame(
        client.exportImage(client.imageOf(job, "south"), "south", work.resolve("back.raw")), disk);
  }

  @Test
  @Order(4)
  void aRemovedRegionGetsNoTaskKeyOrBlockAlsoWhenItsNameReturns() throws Exception {
    sites.run("key", "create", "own", "--region", "south");
    String secret =
        client.importImage("north", "secret", DiskImages.write(work.resolve("secret.raw"), 2, 47));
    sites.run("image", "copy", secret, "--to", "south=own", "--name", "secret-copy", "--wait");
    KafkaSettings stolen =
        new KafkaSettings(
            "127.0.0.1:" + sites.kafkaPort(),
            RoleCertificateFiles.clientProperties(southCertificate().directory()));
    try (HostileSite thief = new HostileSite(stolen, new RegionId("south"))) {
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(thief::fetchBlock);
      thief.fetchKey();
      thief.readTask();
      assertThat(sites.terminal().runHere("region", "remove", "south").err()).contains("only copy");

      int logged = sites.process(Role.COORDINATOR).out().length();
      ClusterProvisioner kafka =
          new ClusterProvisioner(
              new KafkaSettings(
                  stolen.bootstrapServers(),
                  RoleCertificateFiles.clientProperties(
                      sites.directory("north").resolve("tls/admin"))));
      // A user that a restore has made the journal forget.
      kafka.provision(List.of(), Map.of(new RegionId("south"), "agent-south.7"), (short) 1);
      sites.run("region", "remove", "south", "--force");
      assertThat(kafka.agentPrincipals())
          .contains("agent-north")
          .noneMatch(user -> user.contains("south"));
      assertLockedOut(thief);
      sites.run(sites.on("new-south", sites.add("south")));
      sites.start(Role.agent("new-south"));

      client.awaitSucceeded(client.submit(ClusterClient.copy(image, "north", "south")));
      assertThat(sites.process(Role.COORDINATOR).out().substring(logged))
          .doesNotContain("engine lost");

      assertThat(sites.terminal().runHere("account", "list").out())
          .containsPattern("pull in south .disabled.*joined machine of south");
      assertLockedOut(thief);
    }
  }

  private static void assertLockedOut(HostileSite thief) {
    assertThatThrownBy(thief::readTask).isInstanceOf(AuthorizationException.class);
    assertThatThrownBy(thief::fetchKey).hasMessageContaining("not registered");
    assertThatThrownBy(thief::fetchBlock).hasMessageContaining("not registered");
  }
}
