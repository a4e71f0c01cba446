package io.sealift.coordinator.api;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever leaves in the midst of a request is no defect of the server. */
final class DisconnectedClientTest {
  private static final String BEGINNING =
      """
      POST /v1/sessions HTTP/1.1\r
      Host: a\r
      Content-Type: application/json\r
      X-Sealift-Console: 1\r
      Sec-Fetch-Site: same-origin\r
      Content-Length: 100\r
      \r
      {\
      """;

  @Test
  void aConnectionThatClosesWithinARequestIsNoDefect(@TempDir Path directory) throws Exception {
    try (ApiFixture api = new ApiFixture(directory)) {
      for (int i = 0; i < 5; i++) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port)) {
          socket.getOutputStream().write(BEGINNING.getBytes(US_ASCII));
          // The server has begun to read before the connection closes.
          assertThat(api.get("/v1/images").status()).isEqualTo(200);
        }
        assertThat(api.get("/v1/images").status()).isEqualTo(200);
      }

      assertThat(api.audits.records())
          .isNotEmpty()
          .allSatisfy(record -> assertThat(record.path("code").asText()).isEqualTo("INVALID"));
    }
  }
}
