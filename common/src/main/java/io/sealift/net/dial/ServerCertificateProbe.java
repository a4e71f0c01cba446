package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import io.sealift.security.tls.LeafCertificateChecker;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.security.tls.TrustedAuthorities;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/**
 * Reads the certificate that a server presents, even if it has expired or is not trusted. Sends no
 * data to the server, and trusts nothing else from it.
 */
public final class ServerCertificateProbe {
  private ServerCertificateProbe() {}

  /**
   * Does a TLS handshake and returns the server's certificate.
   *
   * @param clientCertificate presented if the server asks for a certificate
   * @param timeout timeout for the connection and for each answer
   * @throws IOException if the server does not answer, or does not use TLS
   */
  public static X509Certificate of(
      Endpoint server, Optional<TlsCertificate> clientCertificate, Duration timeout)
      throws IOException {
    try (DialedConnection connection =
        Dialer.of(server)
            .openTls(trustingAll(clientCertificate).getSocketFactory(), timeout, timeout)) {
      X509Certificate certificate = connection.certificate();
      // Closes TLS cleanly, so that the server logs no failure.
      connection.socket().close();
      return certificate;
    }
  }

  /**
   * Returns a context that accepts every certificate. Callers must not send secrets over such a
   * connection.
   */
  public static SSLContext trustingAll(Optional<TlsCertificate> clientCertificate) {
    KeyManager[] keyManagers =
        clientCertificate
            .map(certificate -> certificate.keyManagers().getKeyManagers())
            .orElse(new KeyManager[0]);
    return TrustedAuthorities.context(
        "TLS", keyManagers, new LeafCertificateChecker(certificate -> {}));
  }
}
