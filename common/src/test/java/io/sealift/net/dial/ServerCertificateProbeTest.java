package io.sealift.net.dial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.protocol.message.Endpoint;
import io.sealift.security.tls.Keytool;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerCertificateProbeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir Path work;

  @Test
  void anExpiredCertificateIsSeen() throws Exception {
    TlsCertificate expired = Keytool.certificate(work, "broker", "-3d");
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(expired.keyManagers().getKeyManagers(), null, null);
    try (SSLServerSocket server =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Void> served =
          CompletableFuture.runAsync(() -> shakeHands(server), task -> new Thread(task).start());

      assertThat(
              ServerCertificateProbe.of(
                  new Endpoint("localhost", server.getLocalPort()), Optional.empty(), TIMEOUT))
          .isEqualTo(expired.certificate());
      served.join();
    }
  }

  private static void shakeHands(SSLServerSocket server) {
    try (SSLSocket socket = (SSLSocket) server.accept()) {
      socket.startHandshake();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aServerThatSaysNothingIsNotWaitedForForEver() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() ->
              ServerCertificateProbe.of(
                  new Endpoint("localhost", silent.getLocalPort()),
                  Optional.empty(),
                  Duration.ofMillis(50)))
          .isInstanceOf(IOException.class);
    }
  }
}
