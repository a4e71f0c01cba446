package io.sealift.app.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FreePortFinderTest {
  private static final int FIRST_OF_OUTGOING_CONNECTIONS = 32_768;

  @RepeatedTest(50)
  void noOutgoingConnectionTakesAChosenPort() throws IOException {
    assertThat(FreePortFinder.any()).isBetween(1024, FIRST_OF_OUTGOING_CONNECTIONS - 1);
  }

  @Test
  void aChosenPortIsKeptForItsServer() throws IOException {
    int port = FreePortFinder.any();

    assertThatThrownBy(() -> FreePortFinder.reserve(port)).isInstanceOf(BindException.class);
    assertThat(FreePortFinder.isFree(port)).isTrue();
  }

  @Test
  void aPortIsFoundAgainAndReplacedWhereItIsTaken(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("port");
    int port = FreePortFinder.savedOrAny(file);

    assertThat(FreePortFinder.savedOrAny(file)).isEqualTo(port);
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(FreePortFinder.savedOrAny(file)).isNotEqualTo(taken.getLocalPort());
    }
  }

  @Test
  void aDamagedPortIsReplaced(@TempDir Path directory) throws IOException {
    Path file = Files.write(directory.resolve("port"), new byte[] {-1, -2});

    int port = FreePortFinder.savedOrAny(file);

    assertThat(port).isPositive().isEqualTo(FreePortFinder.savedOrAny(file));
  }

  @Test
  void aListenerIsFoundWithoutBindingItsPort() throws IOException {
    int port = FreePortFinder.any();
    assertThat(FreePortFinder.hasListener(port)).isFalse();

    try (ServerSocket server = new ServerSocket(port)) {
      assertThat(FreePortFinder.hasListener(server.getLocalPort())).isTrue();
    }
  }
}
