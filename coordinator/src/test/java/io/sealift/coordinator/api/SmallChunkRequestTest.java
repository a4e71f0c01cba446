package io.sealift.coordinator.api;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class SmallChunkRequestTest {
  @Test
  @Timeout(60)
  void aStrangerWhoSendsABodyByteByByteIsCutOff(@TempDir Path directory) throws Exception {
    try (ApiFixture api = ApiFixture.patient(directory);
        Socket stranger = new Socket(InetAddress.getLoopbackAddress(), api.port)) {
      OutputStream out = stranger.getOutputStream();
      out.write(
          String.join(
                  "\r\n",
                  "GET /path-check HTTP/1.1",
                  "Host: x",
                  "Transfer-Encoding: chunked",
                  "",
                  "")
              .getBytes(US_ASCII));
      byte[] chunks = "1\r\nx\r\n".repeat(10_000).getBytes(US_ASCII);

      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  out.write(chunks);
                }
              })
          .isInstanceOf(IOException.class);
    }
  }
}
