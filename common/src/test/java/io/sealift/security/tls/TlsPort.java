package io.sealift.security.tls;

import io.sealift.net.server.SslEngineCustomizer;
import io.sealift.security.authority.CertificateAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** A real port that chooses its certificate as the API does. */
record TlsPort(Vertx vertx, int port) implements AutoCloseable {
  static TlsPort showing(ApiCertificateSelector certificates) {
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    HttpServerOptions options =
        new HttpServerOptions()
            .setSsl(true)
            .setUseAlpn(false)
            .setSslEngineOptions(SslEngineCustomizer.options(certificates::prepare))
            .setKeyCertOptions(KeyCertOptions.wrap(certificates));
    return new TlsPort(
        vertx,
        vertx
            .createHttpServer(options)
            .requestHandler(request -> {})
            .listen(0, "127.0.0.1")
            .await()
            .actualPort());
  }

  static TlsCertificate authority(String name) {
    return CertificateAuthority.create(name, Instant.now(), Duration.ofDays(1));
  }

  static TlsCertificate issue(TlsCertificate authority, String... hosts) {
    return new CertificateAuthority(authority)
        .issue("server", List.of(hosts), Instant.now(), Duration.ofDays(1));
  }

  /** Connects as if the port had this name. Reads no session ticket, so TLS 1.3 never resumes. */
  X509Certificate shownTo(SSLSocketFactory client, String host, String version) throws IOException {
    try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port);
        SSLSocket socket = (SSLSocket) client.createSocket(plain, host, port, true)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      parameters.setProtocols(new String[] {version});
      socket.setSSLParameters(parameters);
      socket.setSoTimeout(60_000);
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
