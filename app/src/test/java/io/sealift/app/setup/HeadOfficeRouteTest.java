package io.sealift.app.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.SettingsFile;
import io.sealift.coordinator.api.ApiServer;
import io.sealift.coordinator.api.ApiSettings;
import io.sealift.coordinator.tunnel.TunnelGrant;
import io.sealift.coordinator.tunnel.TunnelServer;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.protocol.api.SiteApi;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class HeadOfficeRouteTest {
  /** Leads to this machine, but does not count as loopback. */
  private static final String HERE = "0.0.0.0";

  private static final String FAR = "https://north.example/";
  private static final String PROXY = "http://shop:sesame@proxy.example:3128";
  private static final Duration DAY = Duration.ofDays(1);

  private final TlsCertificate authority =
      CertificateAuthority.create("sealift-ca-1", Instant.now(), DAY);
  private final Vertx vertx =
      ApiServer.newVertx(ApiSettings.listeningOn(HERE, 0), KnownClientAddresses.inMemory());
  private final List<String> notes = new ArrayList<>();
  @TempDir private Path site;
  private ServerSocket kafka;
  private int apiPort;
  private volatile boolean passesWebSockets = true;

  @BeforeEach
  void start() throws Exception {
    kafka = new ServerSocket(0);
    var end =
        new TunnelGrant.Listener(
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), kafka.getLocalPort())));
    var tunnels =
        new TunnelServer(
            (request, challenge, address) ->
                new TunnelGrant(LoopbackSockets.CallerKind.STRANGER, address, end, () -> true),
            new SimpleMeterRegistry());
    TlsCertificate own =
        new CertificateAuthority(authority).issue("coordinator", List.of(HERE), Instant.now(), DAY);
    apiPort =
        vertx
            .createHttpServer(
                new HttpServerOptions()
                    .setSsl(true)
                    .setKeyCertOptions(KeyCertOptions.wrap(own.keyManagers())))
            .connectionHandler(ConnectionGuard::installHandlers)
            .requestHandler(request -> {
              if (passesWebSockets) {
                tunnels.handle(request);
              } else {
                request.response().setStatusCode(400).end();
              }
            })
            .listen(0)
            .await()
            .actualPort();
  }

  @AfterEach
  void stop() throws IOException {
    vertx.close().await();
    kafka.close();
  }

  private String direct() {
    return "127.0.0.1:" + kafka.getLocalPort();
  }

  private String near() {
    return "https://" + HERE + ":" + apiPort;
  }

  private SettingsFile join(
      String url,
      Optional<SiteApi.TunnelJson> tunnel,
      Map<String, String> set,
      Map<String, String> environment)
      throws Exception {
    MachineLayout layout = MachineLayout.in(site);
    SettingsFile agent = new SettingsFile(Role.AGENT, layout);
    SettingOverrides overrides = new SettingOverrides(set);
    overrides.applyTo(List.of(agent));
    var choice =
        HeadOfficeRoute.of(layout, agent, URI.create(url), overrides, environment)
            .configure(
                new SiteApi.AuthorityJson(
                    Pem.of(authority.chain()),
                    direct(),
                    Optional.empty(),
                    tunnel,
                    Optional.empty()),
                notes::add);
    notes.add(choice.portsMessage());
    agent.save();
    return agent;
  }

  private SettingsFile forwarding(int port, Map<String, String> set) throws Exception {
    return join(near(), Optional.of(SiteApi.TunnelJson.of(List.of(port))), set, Map.of());
  }

  private String proxyAfter(Map<String, String> set, Map<String, String> environment)
      throws Exception {
    return join(FAR, Optional.of(SiteApi.TunnelJson.of(List.of())), set, environment)
        .get("agent.proxy");
  }

  @Test
  void aSiteMovesToTheTunnelOnceTheHeadOfficeHasOne() throws Exception {
    SettingsFile old = join(near(), Optional.empty(), Map.of(), Map.of());
    assertThat(old.get(SettingsFile.KAFKA)).isEqualTo(direct());
    assertThat(old.get("agent.head-office")).isEmpty();
    assertThat(notes).last().asString().contains(direct());

    int port = FreePortFinder.any();
    SettingsFile moved = forwarding(port, Map.of());

    assertThat(moved.get(SettingsFile.KAFKA)).isEqualTo("localhost:" + port);
    assertThat(moved.get("agent.head-office")).isEqualTo(near());
    assertThat(notes).endsWith("It needs no other port there.");
  }

  @Test
  void anOwnKafkaOnLocalhostCountsAsAnotherPort() throws Exception {
    String own = "localhost:" + kafka.getLocalPort();

    var _ = forwarding(FreePortFinder.any(), Map.of(SettingsFile.KAFKA, own));

    assertThat(notes).endsWith("It also needs Kafka at " + own + ".");
  }

  @Test
  void onlyASiteWithItsOwnAddressOfKafkaNeedsNoWebSockets() throws Exception {
    passesWebSockets = false;
    int port = FreePortFinder.any();

    assertThatThrownBy(() -> forwarding(port, Map.of())).hasMessageContaining("refuses WebSockets");
    assertThat(forwarding(port, Map.of(SettingsFile.KAFKA, direct())).get(SettingsFile.KAFKA))
        .isEqualTo(direct());
  }

  @Test
  void onlyThisClusterMayHoldTheLocalPort() throws Exception {
    int foreign =
        vertx
            .createNetServer()
            .connectHandler(socket -> socket.close())
            .listen(0)
            .await()
            .actualPort();

    assertThatThrownBy(() -> forwarding(foreign, Map.of()))
        .hasMessageContaining("port %d is in use", foreign);
    assertThat(forwarding(apiPort, Map.of()).get(SettingsFile.KAFKA))
        .isEqualTo("localhost:" + apiPort);
  }

  @Test
  void theProxyStaysPrivateAndIsKeptUntilTheUserChangesIt() throws Exception {
    assertThat(proxyAfter(Map.of(), Map.of("https_proxy", PROXY))).isEqualTo(PROXY);
    assertThat(
            PosixFilePermissions.toString(Files.getPosixFilePermissions(Role.AGENT.fileIn(site))))
        .isEqualTo("rw-------");
    assertThat(notes.toString()).contains("proxy.example:3128").doesNotContain("sesame");

    assertThat(proxyAfter(Map.of(), Map.of())).isEqualTo(PROXY);
    assertThat(proxyAfter(Map.of(), Map.of("HTTPS_PROXY", "second:1"))).isEqualTo("second:1");
    assertThat(proxyAfter(Map.of("agent.proxy", "third:1"), Map.of("https_proxy", PROXY)))
        .isEqualTo("third:1");
    assertThat(proxyAfter(Map.of(), Map.of("NO_PROXY", "*"))).isEmpty();
  }
}
