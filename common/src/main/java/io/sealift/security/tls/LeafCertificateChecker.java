package io.sealift.security.tls;

import io.sealift.model.digest.Hashes;
import java.net.Socket;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that checks only the peer's leaf certificate, and ignores host names and issuers.
 */
public final class LeafCertificateChecker extends X509ExtendedTrustManager {
  /** Accepts a peer's certificate, or rejects it with an exception. */
  @FunctionalInterface
  public interface Check {
    void require(X509Certificate certificate) throws CertificateException;
  }

  private final Check check;

  public LeafCertificateChecker(Check check) {
    this.check = check;
  }

  /**
   * Returns a TLS context for clients that accepts only the server with this certificate.
   *
   * @param keyManagers presents the client's certificate, if it has one
   */
  public static SSLContext pinned(String sha256, KeyManager... keyManagers) {
    return context(
        certificate -> {
          if (!sha256(certificate).equalsIgnoreCase(sha256)) {
            throw new CertificateException("certificate is not the one that the agent registered");
          }
        },
        keyManagers);
  }

  /** Returns a TLS context for clients that accepts the servers that pass this check. */
  public static SSLContext context(Check check, KeyManager... keyManagers) {
    return TrustedAuthorities.context("TLSv1.3", keyManagers, new LeafCertificateChecker(check));
  }

  /** SHA-256 of a certificate, in 64 hexadecimal digits. */
  public static String sha256(X509Certificate certificate) {
    try {
      return Hashes.sha256Hex(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("cannot encode a certificate", e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check.require(chain[0]);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check.require(chain[0]);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check.require(chain[0]);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check.require(chain[0]);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check.require(chain[0]);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check.require(chain[0]);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
