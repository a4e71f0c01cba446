package io.sealift.net.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.net.dial.ProxySettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("gate")
class HttpCallTest {
  private static final int BYTES = 40;
  private static final String HEAD = "HTTP/1.1 200 OK\r\nContent-Length: " + BYTES + "\r\n\r\n";

  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

  HttpCallTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  private Future<BufferedResponse> call(Duration timeout) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + server.getLocalPort());
    HttpCall call =
        new HttpCall(
            "GET",
            uri,
            Map.of(),
            HttpTarget.of(uri, Optional.empty(), ProxySettings.NONE),
            timeout);
    FutureTask<BufferedResponse> answer = new FutureTask<>(() -> call.send(new byte[0], BYTES));
    new Thread(answer).start();
    return answer;
  }

  @Test
  void anAnswerThatKeepsMovingMayTakeLongerThanTheTimeout() throws Exception {
    Future<BufferedResponse> answer = call(Duration.ofSeconds(3));
    try (Socket socket = server.accept()) {
      socket.getOutputStream().write(HEAD.getBytes(US_ASCII));
      socket.setSoTimeout(100);
      for (int i = 0; i < BYTES; i++) {
        // The client keeps the connection open, and sends nothing more.
        assertThatThrownBy(() -> socket.getInputStream().readAllBytes())
            .isInstanceOf(SocketTimeoutException.class);
        socket.getOutputStream().write('x');
      }

      assertThat(answer.get().body()).hasSize(BYTES);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", HEAD + "x"})
  void anAnswerThatStopsIsGivenUpAndItsConnectionIsClosed(String beginning) throws Exception {
    Future<BufferedResponse> answer = call(Duration.ofMillis(500));
    try (Socket socket = server.accept()) {
      socket.getOutputStream().write(beginning.getBytes(US_ASCII));

      assertThatThrownBy(answer::get).hasMessageContaining("nothing has moved for 500 ms");
      // Ends when the client closes the connection.
      socket.getInputStream().readAllBytes();
    }
  }
}
