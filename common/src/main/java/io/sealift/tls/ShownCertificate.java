package io.sealift.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * Reads the certificate that a server presents, even if it has expired or is not trusted. Sends no
 * data to the server, and trusts nothing else from it.
 */
public final class ShownCertificate {
  private ShownCertificate() {}

  /**
   * Does a TLS handshake and returns the server's certificate.
   *
   * @param own presented if the server asks for a certificate
   * @param timeout timeout for the connection and for each answer
   * @throws IOException if the server does not answer, or does not use TLS
   */
  public static X509Certificate of(
      InetSocketAddress server, Optional<TlsCertificate> own, Duration timeout) throws IOException {
    int millis = Math.toIntExact(timeout.toMillis());
    try (SSLSocket socket = (SSLSocket) trustingAll(own).getSocketFactory().createSocket()) {
      socket.connect(server, millis);
      socket.setSoTimeout(millis);
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  /** Returns a context that accepts every certificate. Its user must send no secret. */
  public static SSLContext trustingAll(Optional<TlsCertificate> own) {
    KeyManager[] keys =
        own.map(shown -> shown.keyManagers().getKeyManagers()).orElse(new KeyManager[0]);
    return TrustedAuthorities.context("TLS", keys, new CertificateTrust(any -> {}));
  }
}
