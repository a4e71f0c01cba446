package io.sealift.coordinator.tunnel;

import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ApiSettings;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.tunnel.DialBack;
import io.sealift.net.tunnel.KafkaForwarder;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelCredentials;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.TunnelAccess;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.telemetry.ApiMetricNames;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.ApiCertificateSelector;
import io.sealift.security.tls.ClusterSocketFactory;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real client against the real API. One listener stands in for Kafka and all agents. */
@Timeout(120)
class TunnelTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final TunnelTarget BLOCK = TunnelTarget.ofHeadOffice(PortKind.BLOCK);
  private static final int DEAD_PORT = 1;
  private static final String UPGRADE =
      """
      GET /v1/tunnel HTTP/1.1\r
      Host: x\r
      Upgrade: websocket\r
      Connection: Upgrade\r
      Sec-WebSocket-Version: 13\r
      Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
      """;

  private final BlockingQueue<SiteMessage> calls = new LinkedBlockingQueue<>();
  private final TlsCertificate authority =
      CertificateAuthority.create("sealift-ca-1", Instant.now(), Duration.ofDays(1));
  private final ServerSocket target = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.2"));
  private final Endpoint listener = new Endpoint("127.0.0.2", target.getLocalPort());
  private final Path directory;
  private final ApiFixture api;

  TunnelTest(@TempDir Path directory) throws Exception {
    this.directory = directory;
    target.setSoTimeout(Math.toIntExact(LONG.toMillis()));
    TlsCertificate shown =
        new CertificateAuthority(authority)
            .issue("coordinator", List.of("localhost"), Instant.now(), Duration.ofHours(1));
    var agent = new LocalTargets.Agent(agentOf(EAST), listener, listener);
    api =
        new ApiFixture(
            directory,
            ApiSettings.listeningOn("127.0.0.1", 0)
                .withCertificate(Optional.of(new ApiCertificateSelector(() -> shown, () -> shown))),
            TestPolicies.defaults(Set.of(EAST, WEST)),
            new ClusterTunnels(
                new LocalTargets(
                    List.of(new Endpoint("127.0.0.1", DEAD_PORT), listener), Optional.of(agent)),
                (region, message) -> calls.add(message)));
    api.agents.recordRegistration(
        TestAgents.agent("west-1", WEST, 1, 1, api.now)
            .withTunnel(Optional.of(new TunnelAccess(false))),
        api.now);
  }

  @AfterEach
  void close() throws Exception {
    api.close();
    target.close();
  }

  private static QualifiedAgentId agentOf(RegionId region) {
    return new QualifiedAgentId(region, AgentId.of(region, 1));
  }

  private TunnelClient client(TunnelCredentials credentials) {
    return TunnelClient.of(
        URI.create("https://localhost:" + api.port),
        List.of(authority.certificate()),
        ProxySettings.NONE,
        credentials);
  }

  private TunnelClient holder(CertificateAuthority issuer, String name) throws IOException {
    TlsCertificate own = issuer.issue(name, List.of(), api.now, Duration.ofDays(1));
    return client(
        TunnelCredentials.ofSite(
            Files.writeString(
                Files.createTempFile(directory, name, ".pem"),
                Pem.of(own.key()) + Pem.of(own.chain()))));
  }

  private TunnelClient holder(String name) throws IOException {
    return holder(api.certificates.requireAuthority().openDirectory(api.now).authority(), name);
  }

  private static Dialer dialer(TunnelClient client, TunnelTarget to) {
    return Dialer.through(client.server(), client.tunnelTo(to));
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    var task = new FutureTask<>(work);
    new Thread(task).start();
    return task;
  }

  /** Asserts that the last bytes arrive, too, although the sender closes at once. */
  private static void assertCarries(Socket from, Socket to) throws Exception {
    byte[] bytes = new byte[3_000_001];
    new Random(1).nextBytes(bytes);
    Future<byte[]> received = inBackground(to.getInputStream()::readAllBytes);
    try (to) {
      try (from) {
        from.getOutputStream().write(bytes);
      }
      assertThat(Arrays.mismatch(received.get(), bytes)).isEqualTo(-1);
    }
  }

  private void assertRefused(TunnelClient client, TunnelTarget to, String reason)
      throws IOException {
    assertThatThrownBy(() -> client.check(to)).hasMessageContaining(reason);
    target.setSoTimeout(1);
    assertThatThrownBy(target::accept).isInstanceOf(SocketTimeoutException.class);
    target.setSoTimeout(Math.toIntExact(LONG.toMillis()));
  }

  private double openTunnels(String kind) {
    return api.metrics.registry().get(ApiMetricNames.TUNNELS).tag("kind", kind).gauge().value();
  }

  @Test
  void aTunnelCarriesAllBytesAndTheirEndInBothDirections() throws Exception {
    Dialer kafka = dialer(holder("agent-west"), TunnelTarget.KAFKA);
    assertCarries(kafka.open(LONG).socket(), target.accept());
    Socket own = kafka.open(LONG).socket();
    assertThat(openTunnels("kafka")).isPositive();
    assertCarries(target.accept(), own);
    await().atMost(LONG).until(() -> openTunnels("kafka") == 0);
  }

  @Test
  void eachCallerHasItsOwnAddressWhichTheAuditLogNamesOnce() throws Exception {
    Set<String> addresses = new HashSet<>();
    for (TunnelClient caller :
        List.of(
            holder("agent-west"),
            holder("agent-west"),
            holder("agent-east"),
            client(TunnelCredentials.of(ApiFixture.ALICE_KEY)))) {
      assertThat(caller.check(BLOCK).endsTlsEarly()).isFalse();
      try (Socket accepted = target.accept()) {
        addresses.add(accepted.getInetAddress().getHostAddress());
      }
    }
    assertThat(addresses).hasSize(3);
    assertThat(api.audits.lines()).hasSize(3);
    assertThat(String.join("", api.audits.lines()))
        .contains(addresses)
        .contains("west", "ak-alice");
  }

  @Test
  void aStrangerGetsNoConnection() throws Exception {
    for (TunnelTarget to :
        List.of(TunnelTarget.KAFKA, BLOCK, TunnelTarget.ofAgent(agentOf(WEST), PortKind.CONTROL))) {
      assertRefused(client(TunnelCredentials.NONE), to, "not signed");
      assertRefused(
          holder(new CertificateAuthority(authority), "agent-west"),
          to,
          "does not accept this certificate");
    }
    assertRefused(holder("monitor"), TunnelTarget.KAFKA, "does not accept this certificate");
    for (AccessKey key :
        List.of(
            ApiFixture.DISABLED_KEY,
            new AccessKey("ak-alice", "guess"),
            new AccessKey("nobody", "nobody"))) {
      assertRefused(client(TunnelCredentials.of(key)), BLOCK, "does not accept this access key");
    }
    TunnelClient expired = holder("agent-west");
    api.now = api.now.plus(Duration.ofDays(2));
    assertRefused(expired, BLOCK, "is not valid");
    assertThat(calls).isEmpty();
  }

  @Test
  void aProofFitsOnlyItsChallengeAndItsTarget() throws Exception {
    for (TunnelCredentials real :
        List.of(holder("agent-west").credentials(), TunnelCredentials.of(ApiFixture.ALICE_KEY))) {
      List<String> challenges = new ArrayList<>();
      assertRefused(
          client((challenge, to) -> {
            challenges.add(challenge);
            return real.prove(challenge, TunnelTarget.KAFKA);
          }),
          BLOCK,
          "does not accept");
      assertRefused(
          client((challenge, to) -> real.prove(challenges.get(0), to)), BLOCK, "does not accept");
    }
  }

  @Test
  void aProducerReachesNoAgent() throws Exception {
    AccessKey key = new AccessKey("ak-producer", "secret");
    api.cluster.account(
        new AccountId("shop"),
        AccountRole.ADMINISTRATOR,
        new Account.StoredAccessKey(key.id(), api.sealer.seal(key.id(), key.secret()), true)
            .withKafka(true));

    assertRefused(client(TunnelCredentials.of(key)), BLOCK, "this access key may only copy");
  }

  @Test
  void aKeyReachesOnlyTheAgentsOfItsRegions() throws Exception {
    assertRefused(client(pullKeyOf(WEST)), BLOCK, "this access key may only pull");
    assertRefused(
        client(pullKeyOf(WEST)),
        TunnelTarget.ofAgent(agentOf(EAST), PortKind.CONTROL),
        "may only pull");
    assertThat(client(pullKeyOf(EAST)).findFault(BLOCK)).isEmpty();
  }

  private TunnelCredentials pullKeyOf(RegionId region) {
    AccessKey key = new AccessKey("ak-" + region, "secret");
    api.cluster.account(
        new AccountId("hosts-" + region),
        AccountRole.VIEWER,
        new Account.StoredAccessKey(key.id(), api.sealer.seal(key.id(), key.secret()), true)
            .withScope(
                Optional.of(new AccessScope(KeyPermission.PULL, List.of(region), List.of()))));
    return TunnelCredentials.of(key);
  }

  @Test
  void aRelayKeepsTheSendLimitOfTheHeadOffice() throws Exception {
    // A copy inside a remote region needs no job, and is relayed like any other.
    Dialer toWest =
        dialer(holder("agent-west"), TunnelTarget.ofAgent(agentOf(WEST), PortKind.BLOCK));
    api.cluster.put(new RegionRateLimit(EAST, Optional.empty(), 1, Optional.of(0L)));
    assertThatThrownBy(() -> toWest.open(LONG)).hasMessageContaining("its send limit");

    api.cluster.put(new RegionRateLimit(EAST, Optional.empty(), 1, Optional.of(1L)));
    Future<DialedConnection> waiting = inBackground(() -> toWest.open(LONG));
    new DialBack(holder("agent-west")).handle((SiteMessage.TunnelWanted) calls.take(), listener);
    try (Socket source = target.accept();
        DialedConnection receiver = waiting.get()) {
      source.getOutputStream().write(new byte[1000]);
      assertThat(receiver.socket().getInputStream().readNBytes(1000)).hasSize(1000);
      source.getOutputStream().write(new byte[1000]);

      // At one byte per second, the first bytes are not paid for yet.
      receiver.socket().setSoTimeout(500);
      assertThatThrownBy(receiver.socket().getInputStream()::read)
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void anAccessKeyReachesNeitherKafkaNorABranch() throws Exception {
    TunnelClient admin = client(TunnelCredentials.of(ApiFixture.ADMIN_KEY));
    assertRefused(admin, TunnelTarget.KAFKA, "only the head office's agent");
    assertRefused(
        admin, TunnelTarget.ofAgent(agentOf(WEST), PortKind.BLOCK), "only the head office's agent");
  }

  @Test
  @Tag("gate")
  void aRemovedRegionLosesItsTunnelsEvenIfItsNameReturns() throws Exception {
    TunnelClient old = holder("agent-west");
    try (DialedConnection open = dialer(old, BLOCK).open(LONG);
        Socket accepted = target.accept()) {
      api.cluster.put(Region.configured(WEST).removed());
      assertRefused(old, TunnelTarget.KAFKA, "removed");
      assertThat(open.socket().getInputStream().read()).isEqualTo(-1);
      assertThat(accepted.getInputStream().read()).isEqualTo(-1);
    }
    api.cluster.put(Region.configured(WEST).replaced(2, api.now));
    assertRefused(old, TunnelTarget.KAFKA, "replaced");
    assertThat(holder("agent-west.2").findFault(TunnelTarget.KAFKA)).isEmpty();
  }

  @Test
  void onlyTheCalledRegionCanDialBackAndOnlyOnce() throws Exception {
    Dialer toWest =
        dialer(holder("agent-east"), TunnelTarget.ofAgent(agentOf(WEST), PortKind.BLOCK));
    Future<DialedConnection> waiting = inBackground(() -> toWest.open(LONG));
    var call = (SiteMessage.TunnelWanted) calls.take();
    var answer = TunnelTarget.ofCall(call.callId(), PortKind.BLOCK);
    assertRefused(holder("agent-east"), answer, "nobody waits");
    new DialBack(holder("agent-west")).handle(call, listener);
    assertCarries(target.accept(), waiting.get().socket());
    assertRefused(holder("agent-west"), answer, "nobody waits");
  }

  @Test
  void aSiteCannotCallABranchFromWhichItDoesNotCopy() throws Exception {
    Stream.of("shop-1", "shop-2", "shop-3")
        .map(RegionId::new)
        .map(Region::configured)
        .forEach(api.cluster::put);
    assertRefused(
        holder("agent-shop-1"),
        TunnelTarget.ofAgent(agentOf(WEST), PortKind.BLOCK),
        "does not copy from west");
    assertThat(calls).isEmpty();
  }

  @Test
  void aReceiverThatDoesNotReadStopsItsSender() throws Exception {
    try (DialedConnection open = dialer(holder("agent-west"), BLOCK).open(LONG);
        Selector selector = Selector.open()) {
      open.channel().configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
      ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
      // The bound leaves room for the largest socket buffers of Linux.
      for (long sent = 0;
          selector.select(key -> {}, 500) > 0;
          sent += open.channel().write(bytes.clear())) {
        assertThat(sent).isLessThan(48 << 20);
      }
    }
  }

  private String statusOf(Dialer dialer, String head) throws IOException {
    try (DialedConnection open =
        dialer.openTls(new ClusterSocketFactory(List.of(authority.certificate())), LONG, LONG)) {
      open.socket().getOutputStream().write((head + "\r\n").getBytes(US_ASCII));
      return new String(
          open.socket().getInputStream().readNBytes("HTTP/1.1 200".length()), US_ASCII);
    }
  }

  @Test
  void theTunnelToTheApiNeitherNestsNorHidesItsCaller() throws Exception {
    TunnelClient stranger = client(TunnelCredentials.NONE);
    Dialer direct = Dialer.of(stranger.server());
    Dialer inner = dialer(stranger, TunnelTarget.API);
    assertThat(statusOf(direct, UPGRADE)).endsWith("101");
    assertThat(statusOf(direct, UPGRADE + "Origin: https://page.example\r\n")).endsWith("400");
    assertThat(statusOf(inner, UPGRADE)).endsWith("400");
    assertThat(
            statusOf(inner, "GET /v1/images HTTP/1.1\r\nHost: x\r\nSealift-Sender: 10.0.0.1\r\n"))
        .endsWith("401");
    assertThat(api.audits.lines()).singleElement().asString().contains("\"127.0.0.1\"");
  }

  @Test
  void aDirectRouteIsPreferredUntilItFails() throws Exception {
    Dialer both;
    try (ServerSocket direct = new ServerSocket(0)) {
      both =
          Dialer.of(new Endpoint("127.0.0.1", direct.getLocalPort()))
              .withFallback(holder("agent-west").tunnelTo(BLOCK));
      try (DialedConnection open = both.open(LONG)) {
        assertThat(open.route().isDirect()).isTrue();
      }
    }
    assertCarries(both.open(LONG).socket(), target.accept());
  }

  @Test
  @Tag("gate")
  @SuppressWarnings("try") // The forwarders only have to run.
  void aSecondAgentTakesOverKafkasLocalPort() throws Exception {
    // The broker has this port on another loopback address.
    int port = target.getLocalPort();
    try (var first = KafkaForwarder.start(holder("agent-west"), "localhost:" + port).get(0)) {
      assertForwards(port);
      try (var second = KafkaForwarder.start(holder("agent-west"), "localhost:" + port).get(0)) {
        first.close();
        assertForwards(port);
      }
    }
  }

  private void assertForwards(int port) throws Exception {
    target.accept().close(); // The forwarder checks that the broker runs.
    Socket client =
        await()
            .atMost(LONG)
            .ignoreExceptions()
            .until(() -> new Socket(InetAddress.getLoopbackAddress(), port), Socket::isConnected);
    client.getOutputStream().write(7);
    Socket broker = target.accept();
    assertThat(broker.getInputStream().read()).isEqualTo(7);
    assertCarries(broker, client);
  }

  @Test
  void withoutACopyABranchGetsOnlyTheBytesOfAProbe() throws Exception {
    api.cluster.put(Region.configured(new RegionId("shop")));
    Dialer toWest =
        dialer(holder("agent-shop"), TunnelTarget.ofAgent(agentOf(WEST), PortKind.BLOCK));
    Future<DialedConnection> waiting = inBackground(() -> toWest.open(LONG));
    new DialBack(holder("agent-west")).handle((SiteMessage.TunnelWanted) calls.take(), listener);
    try (Socket west = target.accept();
        DialedConnection shop = waiting.get()) {
      shop.socket().getOutputStream().write(new byte[20_000]);
      assertThat(west.getInputStream().readNBytes(20_000).length).isBetween(1, 8_000);
    }
  }

  @Test
  void aSiteReachesOnlyTheBrokersOfTheSettings() throws Exception {
    TunnelClient site = holder("agent-west");

    assertCarries(
        dialer(site, TunnelTarget.ofBroker(listener.port())).open(LONG).socket(), target.accept());
    assertRefused(site, TunnelTarget.ofBroker(DEAD_PORT), "Kafka is not running");
    assertRefused(site, TunnelTarget.ofBroker(api.port), "no broker has port " + api.port);
    assertRefused(
        client((challenge, to) ->
            site.credentials().prove(challenge, TunnelTarget.ofBroker(DEAD_PORT))),
        TunnelTarget.ofBroker(listener.port()),
        "does not accept");
  }

  @Test
  void anAgentOfTheHeadOfficeDialsBackForAUser() throws Exception {
    api.agents.recordRegistration(
        TestAgents.agent("east-2", EAST, 1, 1, api.now)
            .withTunnel(Optional.of(new TunnelAccess(true))),
        api.now);
    var second = new QualifiedAgentId(EAST, AgentId.of(EAST, 2));
    Dialer user =
        dialer(
            client(TunnelCredentials.of(ApiFixture.ALICE_KEY)),
            TunnelTarget.ofAgent(second, PortKind.BLOCK));

    Future<DialedConnection> waiting = inBackground(() -> user.open(LONG));
    new DialBack(holder("agent-east")).handle((SiteMessage.TunnelWanted) calls.take(), listener);

    assertCarries(target.accept(), waiting.get().socket());
  }
}
