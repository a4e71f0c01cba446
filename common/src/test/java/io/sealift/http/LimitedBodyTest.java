package io.sealift.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LimitedBodyTest {
  private static final int BYTES = 100_000;

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  LimitedBodyTest() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(new byte[BYTES]);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private <T> T body(BodyHandler<T> handler) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    return HttpClient.newHttpClient().send(HttpRequest.newBuilder(uri).build(), handler).body();
  }

  @Test
  void aBodyWithinTheLimitIsRead() throws Exception {

    assertThat(body(LimitedBody.text(BYTES))).hasSize(BYTES);
  }

  @Test
  void aLongerBodyFailsTheCall() {
    assertThatThrownBy(() -> body(LimitedBody.text(BYTES - 1)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the answer has more than 99999 bytes");
  }
}
