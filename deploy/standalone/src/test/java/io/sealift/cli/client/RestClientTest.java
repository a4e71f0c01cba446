package io.sealift.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.sealift.protocol.StrictJson;
import io.sealift.signature.AccessKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls of servers that do not answer as a coordinator does. */
class RestClientTest {
  private final HttpServer server = listen();

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void anAnswerWithoutEndIsRefused() {
    RestClient client =
        clientOf(
            exchange -> {
              exchange.sendResponseHeaders(200, 0);
              // Ends when the client closes the connection.
              while (true) {
                exchange.getResponseBody().write(new byte[1 << 20]);
              }
            });

    assertThatThrownBy(() -> client.delete("/v1/images/m-1", Map.of()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the answer has more than 67108864 bytes");
  }

  /** Otherwise a command that waits would take the empty answer for a job that has failed. */
  @Test
  void anAnswerThatEndsAfterItsHeadIsABrokenConnection() {
    RestClient client =
        clientOf(
            exchange -> {
              exchange.sendResponseHeaders(200, 100);
              exchange.getResponseBody().flush();
              throw new IOException("the coordinator stops");
            });

    assertThatThrownBy(() -> client.get("/v1/jobs/j-1", Map.of()))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("cannot reach " + client.endpoint());
  }

  @Test
  void aChangeIsRequestedOnceEvenIfTheConnectionBreaks() {
    AtomicInteger requests = new AtomicInteger();
    RestClient client =
        clientOf(
            exchange -> {
              exchange.getRequestBody().readAllBytes();
              requests.incrementAndGet();
              exchange.close();
            });

    assertThatThrownBy(() -> client.post("/v1/keys", StrictJson.mapper().createObjectNode()))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("cannot reach " + client.endpoint());
    assertThat(requests).hasValue(1);
  }

  /** Otherwise Ctrl-C would wait for a server that hangs. */
  @Test
  void anInterruptEndsTheWaitForAnAnswer() {
    RestClient client = clientOf(exchange -> {}); // The request stays open.

    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> client.get("/v1/images", Map.of()))
        .isInstanceOf(InterruptedException.class);
  }

  private RestClient clientOf(HttpHandler handler) {
    server.createContext("/", handler);
    server.start();
    URI endpoint = URI.create("http://127.0.0.1:%d/".formatted(server.getAddress().getPort()));
    return new RestClient(
        new ClientSettings(endpoint, new AccessKey("id", "secret")), Duration.ZERO);
  }

  private static HttpServer listen() {
    try {
      return HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
