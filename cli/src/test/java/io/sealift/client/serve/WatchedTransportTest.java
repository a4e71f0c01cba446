package io.sealift.client.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.sealift.authority.CertificateAuthority;
import io.sealift.tls.TlsCertificate;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WatchedTransportTest {
  @Test
  void aConnectionIsReportedAndCutBeforeItsHandshake() throws Exception {
    CompletableFuture<Channel> accepted = new CompletableFuture<>();
    TlsCertificate certificate =
        CertificateAuthority.create("site", Instant.now(), Duration.ofDays(1));
    HttpServerOptions options =
        new HttpServerOptions()
            .setSsl(true)
            .setSslHandshakeTimeout(3600)
            .setKeyCertOptions(KeyCertOptions.wrap(certificate.keyManagers()));
    Vertx vertx = Vertx.builder().withTransport(new WatchedTransport(accepted::complete)).build();
    try (Socket silent =
        new Socket(
            InetAddress.getLoopbackAddress(),
            vertx
                .createHttpServer(options)
                .requestHandler(request -> {})
                .listen(0, "127.0.0.1")
                .await()
                .actualPort())) {
      WatchedTransport.cut(accepted.get(1, TimeUnit.MINUTES));

      silent.setSoTimeout(60_000);
      assertThat(silent.getInputStream().read()).isEqualTo(-1);
    } finally {
      vertx.close().await();
    }
  }
}
