package io.sealift.security.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * Creates TLS client contexts that trust only the given CA certificates, instead of the system's.
 */
public final class TrustedAuthorities {
  private TrustedAuthorities() {}

  /**
   * Returns a TLS context for clients that accepts servers with certificates of these authorities.
   *
   * @throws IOException if the file cannot be read; the message names it
   */
  public static SSLContext context(Path file) throws IOException {
    return context(Pem.certificates(file));
  }

  public static SSLContext context(List<X509Certificate> authorities) throws IOException {
    return context(trustManagers(authorities));
  }

  public static SSLContext context(TrustManager... trustManagers) {
    return context("TLS", new KeyManager[0], trustManagers);
  }

  public static SSLContext context(
      String protocol, KeyManager[] keyManagers, TrustManager... trustManagers) {
    try {
      SSLContext context = SSLContext.getInstance(protocol);
      context.init(keyManagers, trustManagers, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no " + protocol, e);
    }
  }

  static TrustManager[] trustManagers(List<X509Certificate> authorities) throws IOException {
    try {
      KeyStore trustStore = KeyStore.getInstance("PKCS12");
      trustStore.load(null, null);
      for (int i = 0; i < authorities.size(); i++) {
        trustStore.setCertificateEntry("authority-" + i, authorities.get(i));
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(trustStore);
      return factory.getTrustManagers();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }
}
