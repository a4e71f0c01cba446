package io.sealift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls of servers that do not answer as a coordinator does. */
class ApiClientTest {
  private final HttpServer server = listen();

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void anExpiredCertificateIsNamedWithItsDate(@TempDir Path directory) throws Exception {
    Instant past = Instant.parse("2020-06-01T00:00:00Z");
    TlsCertificate authority = CertificateAuthority.create("ca", past, Duration.ofDays(36_500));
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        new CertificateAuthority(authority)
            .issue(
                "api",
                List.of("127.0.0.1"),
                Instant.parse("2020-06-15T00:00:00Z"),
                Duration.ofDays(9))
            .keyManagers()
            .getKeyManagers(),
        null,
        null);
    Path trusted = Files.writeString(directory.resolve("ca.pem"), Pem.of(authority.chain()));
    HttpsServer expired =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    expired.setHttpsConfigurator(new HttpsConfigurator(tls));
    expired.start();
    try {
      ApiClient client =
          new ApiClient(
              new ClientSettings(
                  URI.create("https://127.0.0.1:" + expired.getAddress().getPort()),
                  new AccessKey("ak-1", "secret"),
                  Optional.of(trusted)),
              Duration.ZERO);

      assertThatThrownBy(() -> client.call(ImageApi.LIST_IMAGES))
          .hasMessageMatching(".*its certificate has expired .*Jun .*2020.*check the clocks");
    } finally {
      expired.stop(0);
    }
  }

  @Test
  void anAnswerWithoutEndIsRefused() {
    ApiClient client =
        clientOf(exchange -> {
          exchange.sendResponseHeaders(200, 0);
          // Ends when the client closes the connection.
          while (true) {
            exchange.getResponseBody().write(new byte[1 << 20]);
          }
        });

    assertThatThrownBy(() -> client.call(ImageApi.DELETE_IMAGE.of("m-1")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the answer has more than 67108864 bytes");
  }

  /** Otherwise a command that waits would take the empty answer for a job that has failed. */
  @Test
  void aRequestThatTheJdkHasSentTwiceIsNoRefusal() {
    byte[] refusal =
        StrictJson.bytes(
            ErrorJson.of(Refusal.of(RefusalReason.NONCE_USED, "x-acs-signature-nonce"), "r-1"));
    ApiClient client =
        clientOf(exchange -> {
          exchange.sendResponseHeaders(401, refusal.length);
          exchange.getResponseBody().write(refusal);
          exchange.close();
        });

    assertThatThrownBy(() -> client.call(JobApi.GET_JOB.of("j-1")))
        .isNotInstanceOf(RestFailure.class)
        .hasMessageContaining("check whether the request was carried out");
  }

  @Test
  void anAnswerThatEndsAfterItsHeadIsABrokenConnection() {
    ApiClient client =
        clientOf(exchange -> {
          exchange.sendResponseHeaders(200, 100);
          exchange.getResponseBody().flush();
          throw new IOException("the coordinator stops");
        });

    assertThatThrownBy(() -> client.call(JobApi.GET_JOB.of("j-1")))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("cannot reach " + client.endpoint())
        .hasMessageEndingWith("its answer ended early");
  }

  /** Each client repeats its request for two seconds, so they run side by side. */
  @Test
  void aProxyWithoutACoordinatorIsNoRefusal() {
    IntStream.of(502, 503, 504)
        .mapToObj(status ->
            CompletableFuture.runAsync(
                () -> assertNoCoordinatorBehind(status), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static void assertNoCoordinatorBehind(int status) {
    HttpServer proxy = listen();
    proxy.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    proxy.start();
    try {
      assertNoCoordinatorAt(
          URI.create("http://127.0.0.1:%d/".formatted(proxy.getAddress().getPort())),
          "the server answered with status " + status);
    } finally {
      proxy.stop(0);
    }
  }

  /** The kernel accepts the connection, and nobody answers the handshake. */
  @Test
  @Tag("gate")
  void aStalledHandshakeEndsTheFirstCall() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertNoCoordinatorAt(
          URI.create("https://0.0.0.0:%d/".formatted(silent.getLocalPort())),
          "the connection timed out");
    }
  }

  private static void assertNoCoordinatorAt(URI endpoint, String reason) {
    List<String> notes = new ArrayList<>();
    ApiClient client =
        new ApiClient(
            new ClientSettings(endpoint, new AccessKey("id", "secret")),
            Duration.ofHours(1),
            notes::add);

    assertThatThrownBy(() -> client.call(ImageApi.LIST_IMAGES))
        .isInstanceOf(NoCoordinatorException.class)
        .hasMessageContainingAll(reason, "this command needs the head office");
    assertThat(notes).isEmpty();
  }

  /** Otherwise Ctrl-C would wait for a server that hangs. */
  @Test
  void anInterruptEndsTheWaitForAnAnswer() {
    ApiClient client = clientOf(exchange -> {}); // The request stays open.

    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> client.call(ImageApi.LIST_IMAGES))
        .isInstanceOf(InterruptedException.class);
  }

  private ApiClient clientOf(HttpHandler handler) {
    server.createContext("/", handler);
    server.start();
    URI endpoint = URI.create("http://127.0.0.1:%d/".formatted(server.getAddress().getPort()));
    return new ApiClient(
        new ClientSettings(endpoint, new AccessKey("id", "secret")), Duration.ZERO);
  }

  private static HttpServer listen() {
    try {
      return HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "99.1.0, 99.0.0, this command line has",
    "0.3.0, '', the head office has Sealift 0.3.0"
  })
  void aHeadOfficeWithAnotherProtocolStopsTheCallAtOnce(
      String release, String protocol, String advice) {
    AtomicInteger requests = new AtomicInteger();
    ApiClient client =
        clientOf(exchange -> {
          requests.incrementAndGet();
          exchange.getResponseHeaders().set(ReleaseHeader.NAME, release);
          exchange.getResponseHeaders().set(ReleaseHeader.PROTOCOL, protocol);
          exchange.sendResponseHeaders(200, 2);
          exchange.getResponseBody().write(new byte[] {'{', '}'});
          exchange.close();
        });

    assertThatThrownBy(() -> client.call(ImageApi.LIST_IMAGES))
        .isInstanceOf(NoCoordinatorException.class)
        .hasMessageContainingAll(advice, "upgrade it to Sealift");
    assertThat(requests).hasValue(1);
  }
}
