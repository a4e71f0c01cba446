package io.sealift.net.dial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.protocol.message.Endpoint;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.security.tls.TrustedAuthorities;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each wait is longer than the test may take, so a dead address must not be waited for. */
@Timeout(60)
class DialerTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private final TlsCertificate authority =
      CertificateAuthority.create("ca", Instant.now(), Duration.ofDays(1));

  private final List<Closeable> opened = new CopyOnWriteArrayList<>();
  private final List<String> atProxy = new CopyOnWriteArrayList<>();
  private final SSLSocketFactory trust;

  DialerTest() throws Exception {
    trust = TrustedAuthorities.context(List.of(authority.certificate())).getSocketFactory();
  }

  private interface Work {
    void run() throws IOException;
  }

  @AfterEach
  void close() throws IOException {
    for (Closeable each : opened) {
      each.close();
    }
  }

  private <T extends Closeable> T kept(T socket) {
    opened.add(socket);
    return socket;
  }

  private static void inBackground(Work work) {
    new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException e) {
                // The client has left, or the test is over.
              }
            })
        .start();
  }

  private static Endpoint local(int port) {
    return new Endpoint("127.0.0.1", port);
  }

  private int server(String name) throws Exception {
    TlsCertificate own =
        new CertificateAuthority(authority)
            .issue(name, List.of(name), Instant.now(), Duration.ofHours(1));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own.keyManagers().getKeyManagers(), null, null);
    ServerSocket server = kept(context.getServerSocketFactory().createServerSocket(0));
    inBackground(() -> kept(server.accept()).getOutputStream().write(7));
    return server.getLocalPort();
  }

  /** Allows only one port, and leads every name to this machine. */
  private ProxySettings proxy(int allowed) throws IOException {
    ServerSocket proxy = kept(new ServerSocket(0));
    inBackground(() -> {
      while (!proxy.isClosed()) {
        relay(kept(proxy.accept()), allowed);
      }
    });
    return new ProxySettings(Map.of("HTTPS_PROXY", "me:secret@" + local(proxy.getLocalPort())));
  }

  private void relay(Socket client, int allowed) throws IOException {
    List<String> head =
        new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
            .lines()
            .takeWhile(line -> !line.isEmpty())
            .toList();
    atProxy.addAll(head);
    boolean isAllowed = head.get(0).contains(":" + allowed + " ");
    client
        .getOutputStream()
        .write(("HTTP/1.0 " + (isAllowed ? 200 : 403) + "\r\n\r\n").getBytes(UTF_8));
    if (isAllowed) {
      Socket server = kept(new Socket(InetAddress.getLoopbackAddress(), allowed));
      inBackground(() -> client.getInputStream().transferTo(server.getOutputStream()));
      inBackground(() -> server.getInputStream().transferTo(client.getOutputStream()));
    }
  }

  @Test
  void aNameWorksIfOnlyItsLastAddressDoes() throws Exception {
    InetAddress[] all = new InetAddress[3];
    for (int i = 0; i < all.length; i++) {
      all[i] = InetAddress.getByName("127.0.0." + (i + 2));
    }
    int port = kept(new ServerSocket(0, 1, all[2])).getLocalPort();
    // A full backlog drops further connections, as a firewall does.
    kept(new ServerSocket(port, 1, all[0]));
    kept(new Socket(all[0], port));
    kept(new Socket(all[0], port));
    var race =
        new HappyEyeballs(
            Dialer.of(new Endpoint("north.invalid", port)), LONG, name -> all, socket -> socket);

    try (DialedConnection dialed = race.run(() -> {})) {
      assertThat(dialed.route().address()).contains(all[2]);
    }
  }

  @Test
  void neitherAStrangerNorASilentServerHidesTheRightOne() throws Exception {
    Endpoint right = local(server("127.0.0.1"));
    Dialer dialer =
        Dialer.of(
            List.of(
                local(server("stranger")), local(kept(new ServerSocket(0)).getLocalPort()), right));

    try (DialedConnection dialed = dialer.openTls(trust, LONG, LONG)) {
      assertThat(dialed.route().endpoint()).isEqualTo(right);
    }
  }

  @Test
  void thisMachineCountsOnlyWithACertificateForTheName() throws Exception {
    Dialer own = Dialer.of(new Endpoint("north.invalid", server("north.invalid")));
    Dialer other = Dialer.of(new Endpoint("north.invalid", server("127.0.0.1")));

    own.withLoopbackFallback().openTls(trust, LONG, LONG).close();
    assertThatThrownBy(() -> other.withLoopbackFallback().openTls(trust, LONG, LONG))
        .isInstanceOf(UnknownHostException.class);
  }

  @Test
  void aProxyCarriesTheConnectionOrIsNamedWithThePortThatItRefuses() throws Exception {
    int port = server("north.invalid");
    Dialer dialer = Dialer.of(new Endpoint("north.invalid", port)).withFallback(proxy(port));

    try (DialedConnection dialed = dialer.openTls(trust, LONG, LONG)) {
      assertThat(dialed.socket().getInputStream().read()).isEqualTo(7);
      assertThat(atProxy).contains("Proxy-Authorization: Basic bWU6c2VjcmV0");
      assertThatThrownBy(() -> dialed.route().toPort(9102).open(LONG))
          .isInstanceOfSatisfying(ProxyException.class, e -> assertThat(e.isRefusal()).isTrue())
          .hasMessageContainingAll("the proxy 127.0.0.1:", "CONNECT to port 9102")
          .hasMessageNotContaining("secret");
    }
  }

  @Test
  void aProxyIsNotBlamedForAServerThatWasReachedWithoutIt() throws Exception {
    ServerSocket server = kept(new ServerSocket(0));
    Endpoint agent = local(server.getLocalPort());
    DialRoute proxied =
        DialRoute.of(agent, proxy(443).proxyFor(URI.create("https://north.invalid")));
    Dialer dialer = new Dialer(List.of(DialRoute.of(agent, Optional.empty()), proxied));
    dialer.open(LONG).close();

    server.close();

    assertThatThrownBy(() -> dialer.open(LONG)).isInstanceOf(ConnectException.class);
  }
}
