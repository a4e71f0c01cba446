package io.sealift.security.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.KeyManagerFactory;

/**
 * The TLS identity of a server or a client: its certificate, the certificates of its authorities,
 * and its private key.
 *
 * @param chain the leaf certificate, followed by its issuers
 */
public record TlsCertificate(List<X509Certificate> chain, PrivateKey key) {
  public TlsCertificate {
    chain = List.copyOf(chain);
    if (chain.isEmpty()) {
      throw new IllegalArgumentException("chain must have a certificate");
    }
  }

  public X509Certificate certificate() {
    return chain.get(0);
  }

  public Instant expiresAt() {
    return CertificateExpiry.of(certificate());
  }

  /** The SHA-256 of the leaf certificate (the first in the chain), as 64 hexadecimal digits. */
  public String sha256() {
    return LeafCertificateChecker.sha256(certificate());
  }

  public KeyManagerFactory keyManagers() {
    try {
      char[] password = "memory".toCharArray();
      KeyStore keyStore = KeyStore.getInstance("PKCS12");
      keyStore.load(null, null);
      keyStore.setKeyEntry("own", key, password, chain.toArray(Certificate[]::new));
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(keyStore, password);
      return factory;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot present the certificate", e);
    }
  }

  @Override
  public String toString() {
    return "TlsCertificate[%s]".formatted(certificate().getSubjectX500Principal());
  }

  /** The host names and addresses in a certificate, sorted. */
  public static Set<String> hostsOf(X509Certificate certificate) throws IOException {
    Set<String> hosts = new TreeSet<>();
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      if (names != null) {
        names.forEach(name -> hosts.add(String.valueOf(name.get(1))));
      }
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "the certificate of %s has unreadable names"
              .formatted(certificate.getSubjectX500Principal()),
          e);
    }
    return hosts;
  }

  /** Returns the certificate's common name (CN), which identifies the holder's role to Kafka. */
  public static String commonNameOf(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName().replaceFirst("^.*CN=([^,]+).*$", "$1");
  }

  /** Whether one of the authorities has signed the certificate. Ignores all dates. */
  public static boolean isSignedBy(X509Certificate certificate, List<X509Certificate> authorities) {
    return authorities.stream().anyMatch(authority -> verifies(certificate, authority));
  }

  private static boolean verifies(X509Certificate certificate, X509Certificate authority) {
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
