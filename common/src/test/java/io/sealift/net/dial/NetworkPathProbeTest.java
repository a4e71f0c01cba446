package io.sealift.net.dial;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.net.dial.NetworkPathFault.Cause;
import io.sealift.protocol.message.Endpoint;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.LeafCertificateChecker;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** BadRoutersIT has the cases that need real routers. */
class NetworkPathProbeTest {
  private static final String GOOD = "HTTP/1.1 200 OK\r\n\r\n" + PortKind.BLOCK.probeResponse();
  private static final String SILENCE = "";

  @AutoClose private ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

  NetworkPathProbeTest() throws IOException {}

  @Test
  void theRightPortHasNoFault() {
    answer(size -> GOOD);

    assertThat(check(PortKind.BLOCK).findFault()).isEmpty();
  }

  @Test
  void aClosedPortRefuses() throws IOException {
    server.close();

    assertThat(check(PortKind.BLOCK).findFault().map(NetworkPathFault::cause))
        .contains(Cause.REFUSED);
  }

  @Test
  void kafkaAtOnlyTheSecondIpVersionIsNamed() throws IOException {
    // An empty answer with the number of the request.
    answer(size -> new String(HexFormat.of().parseHex("0000000405ea11f7"), ISO_8859_1));
    InetAddress works = server.getInetAddress();
    NetworkPathProbe kafka = check(PortKind.KAFKA);

    assertThat(kafka.findFault(List.of(InetAddress.getByName("127.0.0.9"), works))).isEmpty();
    assertThat(
            kafka
                .findFault(
                    List.of(
                        InetAddress.getByAddress(HexFormat.of().parseHex("00".repeat(15) + "01")),
                        works))
                .map(NetworkPathFault::cause))
        .contains(Cause.ONLY_OTHER_IP_VERSION);
  }

  @Test
  void aBrokerThatEndsTheConnectionHasNotAnswered() {
    var _ =
        CompletableFuture.runAsync(
            () -> {
              try {
                server.accept().close();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            work -> new Thread(work).start());

    assertThat(check(PortKind.KAFKA).findFault().orElseThrow().finding()).contains("closes it");
  }

  @Test
  void swappedPortsAreNamed() {
    answer(size -> GOOD);

    assertThat(check(PortKind.API).findFault().orElseThrow().finding()).contains("another port");
  }

  @ParameterizedTest
  @EnumSource
  void aStrangersGreetingIsQuoted(PortKind kind) {
    answer(size -> "run \u001b$(it) now\r\n");

    assertThat(check(kind).findFault().orElseThrow().finding())
        .startsWith("another machine or program answers there (it says \"run ?(i");
  }

  private void answerWithTls() throws Exception {
    TlsCertificate foreign =
        CertificateAuthority.selfSigned("Firewall", Instant.now(), Duration.ofDays(1));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(foreign.keyManagers().getKeyManagers(), null, null);
    server.close();
    server =
        context.getServerSocketFactory().createServerSocket(0, 0, InetAddress.getLoopbackAddress());
    answer(size -> GOOD);
  }

  @Test
  void noCheckResumesASessionBecauseThatNeedsALargePacket() throws Exception {
    answerWithTls();
    AtomicInteger shown = new AtomicInteger();
    var trust = LeafCertificateChecker.context(any -> shown.incrementAndGet()).getSocketFactory();
    NetworkPathProbe probe =
        new NetworkPathProbe(
            new Endpoint("localhost", server.getLocalPort()), PortKind.BLOCK, Optional.of(trust));

    assertThat(probe.findFault()).isEmpty();
    assertThat(probe.findFault()).isEmpty();
    assertThat(shown).hasValue(2);
  }

  @Test
  void aForeignCertificateIsNamedByItsIssuer() throws Exception {
    answerWithTls();
    var trust = Optional.of(LeafCertificateChecker.pinned("00").getSocketFactory());

    assertThat(
            new NetworkPathProbe(address(), PortKind.API, trust)
                .findFault()
                .orElseThrow()
                .finding())
        .endsWith("(its certificate is from \"CN=Firewall\")");
  }

  @Test
  @Tag("gate")
  void onlyLargeRequestsStall() {
    answer(size -> size > 1_400 ? SILENCE : GOOD);

    assertThat(check(PortKind.BLOCK).findFault().map(NetworkPathFault::cause))
        .contains(Cause.LARGE_PACKETS_LOST);
  }

  @Test
  @Tag("gate")
  void aHungServerIsNotBlamedOnThePacketSize() {
    answer(size -> SILENCE);

    assertThat(check(PortKind.BLOCK).findFault().map(NetworkPathFault::cause))
        .contains(Cause.SILENT);
  }

  @Test
  @Tag("gate")
  void aServerThatStallsOnceHasNoFault() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    answer(size -> isFirst.getAndSet(false) ? SILENCE : GOOD);

    assertThat(check(PortKind.BLOCK).findFault()).isEmpty();
  }

  private Endpoint address() {
    return new Endpoint("127.0.0.1", server.getLocalPort());
  }

  private NetworkPathProbe check(PortKind kind) {
    return new NetworkPathProbe(address(), kind, Optional.empty(), Duration.ofSeconds(3));
  }

  private void answer(IntFunction<String> bySize) {
    new Thread(
            () -> {
              while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                  int size = client.getInputStream().read(new byte[8192]);
                  client.getOutputStream().write(bySize.apply(size).getBytes(ISO_8859_1));
                  client.getInputStream().transferTo(OutputStream.nullOutputStream());
                } catch (IOException expected) {
                  // The client has refused the certificate, or the test is over.
                }
              }
            })
        .start();
  }
}
