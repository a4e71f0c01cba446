package io.sealift.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.TlsCertificate;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionLimitingTransportTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aConnectionCountsAndIsCutBeforeItsHandshake(boolean prefersNative) throws Exception {
    TlsCertificate certificate =
        CertificateAuthority.create("site", Instant.now(), Duration.ofDays(1));
    HttpServerOptions options =
        new HttpServerOptions()
            .setSsl(true)
            .setSslHandshakeTimeout(3600)
            .setKeyCertOptions(KeyCertOptions.wrap(certificate.keyManagers()));
    Duration never = Duration.ofHours(1);
    Vertx vertx =
        ConnectionLimitingTransport.createVertx(
            new VertxOptions().setPreferNativeTransport(prefersNative),
            new ConnectionGuard.Limits(1, never, never),
            KnownClientAddresses.inMemory());
    try (Socket silent =
        new Socket(
            InetAddress.getLoopbackAddress(),
            vertx
                .createHttpServer(options)
                .requestHandler(request -> {})
                .listen(0, "127.0.0.1")
                .await()
                .actualPort())) {
      new Socket(InetAddress.getLoopbackAddress(), silent.getPort()).close();

      silent.setSoTimeout(60_000);
      assertThat(silent.getInputStream().read()).isEqualTo(-1);
    } finally {
      vertx.close().await();
    }
  }
}
