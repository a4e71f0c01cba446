package io.sealift.system.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.ServerCertificateProbe;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelCredentials;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import io.sealift.system.harness.Unchecked;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Floods the HTTP ports of processes with the memory of the systemd units. The same cluster also
 * shows what {@code status} and readiness say when Kafka or a store hangs.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PortAttackIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String NORTH = JoinedSites.SERVER;
  private static final TunnelTarget BLOCKS = TunnelTarget.ofHeadOffice(PortKind.BLOCK);

  private final int metrics = FreePortFinder.any();
  private final int block = FreePortFinder.any();
  private final int control = FreePortFinder.any();
  private final int management = FreePortFinder.any();
  private final List<SealiftProcess> roles = new ArrayList<>();
  private Path work;
  private JoinedSites sites;
  private SSLSocketFactory tls;
  private int api;
  private int imports;

  PortAttackIT() throws IOException {}

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    work = directory;
    sites = new JoinedSites(work, "127.0.0.1", "365d");
    // Tunnels lead only to ports that the settings name.
    sites.configureServer(
        "agent.block-port=" + block,
        "agent.control-port=" + control,
        "broker.local-port=" + FreePortFinder.any());
    launch(Role.KAFKA, "");
    launch(Role.COORDINATOR, "SEALIFT_COORDINATOR_METRICS_PORT=" + metrics);
    launchAgent();
    roles.forEach(role -> role.awaitLine(SealiftProcess.READY));
    api = sites.login().endpoint().getPort();
    tls = ServerCertificateProbe.trustingAll(Optional.empty()).getSocketFactory();
    assertThat(isReady(api)).isTrue();
    assertThat(isReady(management)).isTrue();
    assertThat(answer(metrics, "/metrics")).isTrue();
    status().succeeded();
  }

  private void launchAgent() throws IOException {
    launch(Role.agent(NORTH), "SEALIFT_AGENT_MANAGEMENT_PORT=" + management);
  }

  private void launch(Role role, String settings) throws IOException {
    String unit =
        Files.readString(
            Path.of("../../deploy/dist/systemd/sealift-%s.service".formatted(role.command())));
    String memory = unit.replaceFirst("(?s).*SEALIFT_JAVA_OPTS=([^\"]*).*", "$1");
    String[] wrapper = ("env " + settings).trim().split(" ", -1);
    wrapper = Arrays.copyOf(wrapper, wrapper.length + 1);
    wrapper[wrapper.length - 1] = "_JAVA_OPTIONS=-XX:+ExitOnOutOfMemoryError " + memory;
    roles.add(sites.launch(role, wrapper));
  }

  @BeforeEach
  void awaitHealth() {
    Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> isHealthy(status()) && isReady(api) && isReady(management));
  }

  @AfterAll
  void stop() {
    sites.close();
  }

  @Test
  void unfinishedHandshakesAndHeadsKeepNoKnownAddressOut() throws Exception {
    becomeKnown();
    byte[] hello = unfinishedHello();
    byte[] head = bytes("GET / HTTP/1.1\r\nX: " + "x".repeat(8000));
    // Alone, because the other floods would slow it down. This number fills an unguarded heap.
    survive(15_000, new Flood(api, null, hello, 15_000));
    survive(
        1000,
        new Flood(control, null, hello, 1000),
        new Flood(block, null, head, 1000),
        new Flood(management, null, hello, 1000),
        new Flood(metrics, null, hello, 1000));
  }

  /** Each of them asks the server for a key exchange and a signature. */
  @Test
  void completeHellosKeepNoKnownAddressOut() throws Exception {
    becomeKnown();
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer packet = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), packet);
    byte[] hello = Arrays.copyOf(packet.array(), packet.position());

    survive(3000, new Flood(api, null, hello, 3000), new Flood(control, null, hello, 3000));
  }

  @Test
  void responsesThatNobodyReadsAndUnfinishedBodiesFillNoMemory() throws Exception {
    becomeKnown();
    String body =
        "POST /v1/key-trials HTTP/1.1\r\nContent-Length: 98000\r\n\r\n" + "x".repeat(97_000);
    survive(
        300,
        new Flood(api, tls, gets("/v1/openapi.json", 1), 1000),
        new Flood(api, tls, gets("/v1/openapi.json", 200), 1000),
        new Flood(control, tls, bytes(body), 1000),
        new Flood(block, null, gets("/x", 3000), 1000),
        new Flood(management, tls, gets("/metrics", 200), 1000));
  }

  @Test
  void clientsThatAskAndLeaveFillNoQueue() throws Exception {
    becomeKnown();
    survive(
        3000,
        new Flood(block, null, gets("/x", 1), 20),
        new Flood(management, tls, gets("/metrics", 1), 20),
        new Flood(metrics, tls, gets("/metrics", 1), 20));
  }

  @Test
  void strangersTunnelsKeepNoSiteOut() throws Exception {
    becomeKnown();
    TunnelCredentials forged =
        TunnelCredentials.of(new AccessKey(sites.login().accessKey().id(), "x".repeat(40)));
    AtomicInteger admitted = new AtomicInteger();
    AtomicInteger toApi = new AtomicInteger();

    survive(
        500,
        this::useTunnels,
        new Flood(api, tls, bytes(RawTunnel.UPGRADE), 1000),
        new Flood(api, tls, Flood.STRANGERS, 1000, wire -> RawTunnel.upgrade(wire).beginRequest()),
        new Flood(
            api,
            tls,
            Flood.STRANGERS,
            1000,
            tunnel(TunnelTarget.API, TunnelCredentials.NONE, unfinishedHello(), toApi)),
        new Flood(
            api, tls, Flood.STRANGERS, 1000, tunnel(BLOCKS, forged, gets("/x", 1), admitted)));

    assertThat(admitted).hasValue(0);
    assertThat(toApi).hasValueGreaterThan(200);
  }

  @Test
  void aHostileSitesTunnelsKeepNoOtherSiteOut() throws Exception {
    becomeKnown();
    sites.join("hostile");
    TunnelCredentials site = sites.tunnelsOf("hostile").credentials();
    // Not the strangers' addresses, because the server will know these.
    List<String> own = List.of("127.8.0.1", "127.8.0.2");
    AtomicInteger admitted = new AtomicInteger();

    survive(
        500,
        () -> {
          useTunnels();
          sites.run("region", "remove", "hostile", "--force");
        },
        new Flood(api, tls, own, 1000, tunnel(BLOCKS, site, gets("/x", 500), admitted)),
        new Flood(
            api,
            tls,
            own,
            1000,
            tunnel(TunnelTarget.ofHeadOffice(PortKind.CONTROL), site, unfinishedHello(), admitted)),
        new Flood(
            api, tls, own, 1000, tunnel(TunnelTarget.KAFKA, site, unfinishedHello(), admitted)));

    assertThat(admitted).hasValueGreaterThanOrEqualTo(400);
  }

  private static Flood.Attack tunnel(
      TunnelTarget target, TunnelCredentials credentials, byte[] bytes, AtomicInteger admitted) {
    return wire -> {
      RawTunnel tunnel = RawTunnel.upgrade(wire);
      if (tunnel.request(target, credentials)) {
        admitted.incrementAndGet();
        tunnel.send(bytes);
      }
    };
  }

  /**
   * An honest site completes TLS with Kafka and the agent through tunnels, at its first attempt.
   */
  private void useTunnels() {
    TunnelClient site = sites.tunnelsOf(NORTH);
    for (PortKind port : List.of(PortKind.KAFKA, PortKind.CONTROL)) {
      Dialer dialer =
          Dialer.through(
              new Endpoint("localhost", api), site.tunnelTo(TunnelTarget.ofHeadOffice(port)));
      Unchecked.run(() -> dialer.openTls(tls, PATIENCE, PATIENCE).close());
    }
  }

  private static byte[] unfinishedHello() {
    return Arrays.copyOf(new byte[] {22, 3, 1, 64, 0, 1, 0, 63, -4}, 16_000);
  }

  /** Another test restarts the agent, which then knows no address. */
  private void becomeKnown() throws IOException {
    importAndExport();
  }

  private void survive(int connections, Flood... floods) throws IOException {
    survive(connections, () -> {}, floods);
  }

  private void survive(int connections, Runnable meanwhile, Flood... floods) throws IOException {
    try {
      Awaitility.await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(Stream.of(floods).map(Flood::sent).toList())
                  .allMatch(sent -> sent >= 250)
                  .anyMatch(sent -> sent >= connections));
      importAndExport();
      meanwhile.run();
    } finally {
      Stream.of(floods).forEach(Flood::close);
    }
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptions()
        .until(() -> isHealthy(status()) && isReady(api) && answer(metrics, "/metrics"));
    assertThat(answer(management, "/metrics")).isTrue();
    assertThat(roles).allMatch(SealiftProcess::isAlive);
    assertThat(roles).noneMatch(role -> role.out().matches("(?s).*OutOf\\w*MemoryError.*"));
  }

  @Test
  void statusNamesAKafkaThatDoesNotAnswer() throws IOException {
    roles.get(0).signal("STOP");
    try {
      awaitOnlyProblem("KAFKA_UNAVAILABLE", "Kafka does not answer");
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() ->
              StrictJson.mapper().readTree(status().out()).at("/regions/0/agents").asInt() == 0);
      awaitOnlyProblem("KAFKA_UNAVAILABLE", "Kafka does not answer");
      assertThat(isReady(api)).isFalse();
      Terminal.Ended doctor = sites.terminal().runHere("doctor");
      assertThat(doctor.out()).containsPattern("FAILED +cluster +Kafka does not answer");
      assertThat(doctor.exitCode()).isEqualTo(1);
    } finally {
      roles.get(0).signal("CONT");
    }
  }

  @Test
  void statusNamesAStoreThatHangs() throws Exception {
    Path marker;
    try (Stream<Path> files = Files.walk(sites.directory(NORTH))) {
      marker = files.filter(file -> file.endsWith("store.json")).findFirst().orElseThrow();
    }
    // Each read of a pipe waits until a process writes to it.
    Path saved = Files.copy(marker, work.resolve("saved"));
    Path pipe = work.resolve("pipe");
    Shell.run("mkfifo", pipe.toString());
    Files.move(
        Files.createLink(work.resolve("link"), pipe), marker, StandardCopyOption.ATOMIC_MOVE);
    try {
      awaitOnlyProblem("STORE_UNAVAILABLE", "has not answered");
      assertThat(isReady(management)).isFalse();
      assertThat(answer(management, "/metrics")).isTrue();
    } finally {
      roles.remove(2).kill();
      Files.move(saved, marker, StandardCopyOption.ATOMIC_MOVE);
      launchAgent();
    }
  }

  private static boolean isHealthy(Terminal.Ended status) {
    return status.exitCode() == 0 && !status.out().contains("RECONNECTING");
  }

  private void awaitOnlyProblem(String code, String words) {
    Awaitility.await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> {
          Terminal.Ended status = status();
          assertThat(status.exitCode()).isEqualTo(1);
          assertThat(status.out()).isNotEmpty();
          List<JsonNode> urgent =
              StrictJson.mapper()
                  .readTree(status.out())
                  .path("problems")
                  .valueStream()
                  .filter(problem -> problem.path("severity").asText().equals("NEEDS_PERSON"))
                  .toList();
          assertThat(urgent).extracting(one -> one.path("code").asText()).containsExactly(code);
          assertThat(urgent.get(0).toString()).contains(words);
        });
  }

  private Terminal.Ended status() {
    return sites.terminal().runHere("status", "--json");
  }

  private void importAndExport() throws IOException {
    String name = "disk-" + imports++;
    Path disk = DiskImages.write(work.resolve(name + ".raw"), 4, imports);
    Path back = work.resolve(name + ".back.raw");
    sites.run("image", "import", disk.toString(), "--region", NORTH, "--name", name);
    sites.run("image", "export", name, "--region", NORTH, "--output", back.toString());
    assertThat(back).hasSameBinaryContentAs(disk);
  }

  private boolean isReady(int port) throws IOException {
    return answer(port, "/health/ready");
  }

  /** Whether the status is 200. */
  private boolean answer(int port, String path) throws IOException {
    try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port);
        Socket wire = tls.createSocket(plain, "localhost", port, true)) {
      wire.setSoTimeout((int) PATIENCE.toMillis());
      wire.getOutputStream().write(gets(path, 1));
      return new String(wire.getInputStream().readNBytes(12), US_ASCII).equals("HTTP/1.1 200");
    }
  }

  private static byte[] gets(String path, int count) {
    return bytes("GET %s HTTP/1.1\r\nHost: x\r\n\r\n".formatted(path).repeat(count));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }
}
