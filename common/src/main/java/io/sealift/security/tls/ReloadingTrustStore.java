package io.sealift.security.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts only the authorities in PEM files, and reads them for each new TLS session. Safe for use
 * by many threads.
 */
public final class ReloadingTrustStore extends X509ExtendedTrustManager {
  /** Loads the candidate CA certificates for verifying a certificate chain. */
  @FunctionalInterface
  interface Source {
    List<X509Certificate> read(List<X509Certificate> chain) throws IOException;
  }

  private interface Check {
    void run(X509ExtendedTrustManager trustManager) throws CertificateException;
  }

  private final List<Source> sources;

  /**
   * Creates a trust store that tries the sources of CA certificates in order, until one of them
   * validates the peer's chain.
   */
  ReloadingTrustStore(Source... sources) {
    this.sources = List.of(sources);
  }

  /**
   * Creates a trust store for the CA certificates in a PEM file, and checks that it can be read.
   *
   * @throws IOException if it has no certificates; the message names it
   */
  public ReloadingTrustStore(Path file) throws IOException {
    this(chain -> Pem.certificates(file));
    Pem.certificates(file);
  }

  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    CertificateException lastFailure =
        new CertificateException(
            "PKIX path building failed: no authorities",
            new CertPathBuilderException("no authorities"));
    for (Source source : sources) {
      try {
        List<X509Certificate> authorities = source.read(List.of(chain));
        if (!authorities.isEmpty()) {
          check.run((X509ExtendedTrustManager) TrustedAuthorities.trustManagers(authorities)[0]);
          return;
        }
      } catch (CertificateException e) {
        lastFailure = e;
      } catch (IOException e) {
        throw new CertificateException(e.getMessage(), e);
      }
    }
    throw lastFailure;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, trustManager -> trustManager.checkServerTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, trustManager -> trustManager.checkServerTrusted(chain, authType, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, trustManager -> trustManager.checkServerTrusted(chain, authType, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, trustManager -> trustManager.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, trustManager -> trustManager.checkClientTrusted(chain, authType, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, trustManager -> trustManager.checkClientTrusted(chain, authType, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
