package io.sealift.net.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.net.dial.Dialer;
import io.sealift.protocol.message.Endpoint;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ClientWebSocketTest {
  /** The frames are pings between empty messages, or fragments of a message without an end. */
  @ParameterizedTest
  @CsvSource({"8200, 890089008200", "0200, 000141"})
  void aServerCannotFillTheHeap(String first, String repeated) throws Exception {
    try (ServerSocket server = new ServerSocket(0);
        var client =
            new ClientWebSocket(
                URI.create("http://localhost/"),
                Dialer.of(new Endpoint("127.0.0.1", server.getLocalPort()))
                    .open(Duration.ofMinutes(1)));
        Socket hostile = server.accept()) {
      String key =
          new BufferedReader(new InputStreamReader(hostile.getInputStream(), US_ASCII))
              .lines()
              .filter(line -> line.startsWith("Sec-WebSocket-Key: "))
              .findFirst()
              .orElseThrow()
              .split(" ", 2)[1];
      byte[] accept =
          MessageDigest.getInstance("SHA-1")
              .digest((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(US_ASCII));
      OutputStream out = hostile.getOutputStream();
      out.write(
          String.join(
                  "\r\n",
                  "HTTP/1.1 101 OK",
                  "Upgrade: websocket",
                  "Connection: Upgrade",
                  "Sec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(accept),
                  "",
                  "")
              .getBytes(US_ASCII));
      out.write(HexFormat.of().parseHex(first));
      byte[] flood = HexFormat.of().parseHex(repeated.repeat(10_000));

      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  out.write(flood);
                }
              })
          .isInstanceOf(IOException.class);
      assertThatThrownBy(() -> client.readText(Duration.ofMinutes(1)))
          .hasMessage("the answer is malformed");
    }
  }
}
