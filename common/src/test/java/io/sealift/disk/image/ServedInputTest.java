package io.sealift.disk.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServedInputTest {
  @TempDir Path directory;

  /** Sends one request about a file of five bytes, and returns all bytes after the greeting. */
  private byte[] answer(int type, long position, int length) throws IOException {
    Path file = Files.writeString(directory.resolve("input"), "input");
    try (ServedInput served = ServedInput.start(file);
        SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(served.socket()))) {
      ByteBuffer request = ByteBuffer.allocate(ServedInput.REQUEST_BYTES);
      request
          .putInt(ServedInput.REQUEST_MAGIC)
          .putInt(type)
          .putLong(7)
          .putLong(position)
          .putInt(length);
      client.write(request.flip());
      byte[] all = Channels.newInputStream(client.shutdownOutput()).readAllBytes();
      assertThat(served.socket().getParent()).doesNotExist();
      assertThat(file).hasContent("input");
      return Arrays.copyOfRange(all, ServedInput.GREETING_BYTES, all.length);
    }
  }

  @Test
  void zerosFillTheLastSector() throws IOException {
    assertThat(answer(0, 3, 4)).hasSize(16 + 4).endsWith(7, 'u', 't', 0, 0);
  }

  @ParameterizedTest
  @CsvSource({"1,0,5", "4,0,5", "6,0,5", "0,-1,5", "0,0,-1", "0,0,513", "0,9223372036854775807,1"})
  void anythingButAReadWithinTheFileEndsTheConnection(int type, long position, int length)
      throws IOException {
    assertThat(answer(type, position, length)).isEmpty();
  }
}
