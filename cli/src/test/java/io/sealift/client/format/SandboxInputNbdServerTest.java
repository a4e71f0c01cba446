package io.sealift.client.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.nbd.NbdClient;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SandboxInputNbdServerTest {
  @TempDir Path directory;

  @Test
  void zerosFillTheLastSectorAndNoSocketStays() throws IOException {
    Path file = Files.writeString(directory.resolve("input"), "input");
    try (SandboxInputNbdServer served = SandboxInputNbdServer.start(file);
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(served.socket()))) {
      NbdClient client = NbdClient.open(channel, "");
      byte[] bytes = new byte[4];
      client.read(0, bytes, 4);
      client.read(3, bytes, 4);

      assertThat(bytes).containsExactly('u', 't', 0, 0);
      assertThat(client.sizeBytes()).isEqualTo(512);
      assertThat(served.socket().getParent()).doesNotExist();
    }
  }
}
