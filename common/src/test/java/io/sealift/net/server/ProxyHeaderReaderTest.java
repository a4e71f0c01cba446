package io.sealift.net.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The server answers each request with the address under which the guard counts its client. */
@Timeout(120)
class ProxyHeaderReaderTest {
  private static final String PROXY = "127.0.0.2";
  private static final String REQUEST = "GET / HTTP/1.0\r\n\r\n";
  private static final Duration NEVER = Duration.ofHours(1);

  private final Vertx vertx =
      ConnectionLimitingTransport.createVertx(
          new VertxOptions(),
          new ConnectionGuard.Limits(10, NEVER, NEVER),
          KnownClientAddresses.inMemory(),
          any -> true);
  private final int port =
      vertx
          .createHttpServer()
          .requestHandler(request ->
              request
                  .response()
                  .end(ConnectionGuard.connectionOf(request).address().getHostAddress()))
          .listen(0, "127.0.0.1")
          .await()
          .actualPort();

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  private String answer(String from, String sent) throws IOException {
    try (var socket =
        new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getAllByName(from)[0], 0)) {
      socket.getOutputStream().write(sent.getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    } catch (SocketException reset) {
      return "";
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TCP4 192.0.2.7 192.0.2.1 50000 8080, 192.0.2.7",
    "TCP6 2001:db8::7 2001:db8::1 50000 8080, 2001:db8:0:0:0:0:0:7",
    "UNKNOWN, " + PROXY
  })
  void theHeaderNamesTheClient(String header, String client) throws IOException {
    assertThat(answer(PROXY, "PROXY " + header + "\r\n" + REQUEST)).endsWith("\r\n" + client);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "PROXY TCP4 nobody 192.0.2.1 50000 8080\r\n"})
  void aConnectionWithoutAValidHeaderIsClosed(String header) throws IOException {
    assertThat(answer(PROXY, header + REQUEST)).isEmpty();
  }

  @Test
  void thisMachineNeedsNoHeader() throws IOException {
    assertThat(answer("127.0.0.1", REQUEST)).endsWith("\r\n127.0.0.1");
  }
}
