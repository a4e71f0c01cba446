package io.sealift.security.authority;

import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.FileLocks;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The certificate directory of one role, such as a broker or an agent. It contains the certificate
 * {@code tls.pem}, its key {@code tls.key}, both in one file for Kafka {@code kafka.pem}, and the
 * trusted authorities {@code ca.pem}.
 */
public record RoleCertificateFiles(Path directory) {
  static final String CERTIFICATE = "tls.pem";
  static final String KEY = "tls.key";
  public static final String KEY_AND_CERTIFICATE = "kafka.pem";
  public static final String AUTHORITIES = "ca.pem";

  /** The properties of a Kafka client that uses the certificate in this directory. */
  public static Map<String, String> clientProperties(Path directory) {
    return Map.of(
        "security.protocol", "SSL",
        "ssl.keystore.type", "PEM",
        "ssl.keystore.location", directory.resolve(KEY_AND_CERTIFICATE).toString(),
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", directory.resolve(AUTHORITIES).toString());
  }

  /** Whether all files of a certificate exist. */
  public boolean isPresent() {
    return List.of(CERTIFICATE, KEY, KEY_AND_CERTIFICATE).stream()
        .allMatch(name -> Files.isRegularFile(directory.resolve(name)));
  }

  /**
   * Reads the certificate from {@code kafka.pem}. That file is written last, so after an
   * interrupted {@link #write}, this returns the old certificate.
   */
  public X509Certificate read() throws IOException {
    return Pem.certificates(directory.resolve(KEY_AND_CERTIFICATE)).get(0);
  }

  public Instant expiresAt() throws IOException {
    return CertificateExpiry.of(read());
  }

  public Set<String> hosts() throws IOException {
    return TlsCertificate.hostsOf(read());
  }

  public boolean isSignedBy(List<X509Certificate> authorities) throws IOException {
    return TlsCertificate.isSignedBy(read(), authorities);
  }

  /** The authorities that the role trusts. */
  public List<X509Certificate> authorities() throws IOException {
    return Pem.certificates(directory.resolve(AUTHORITIES));
  }

  /**
   * Installs a renewed certificate if it has the role's name and key, comes from a trusted
   * authority, and lasts longer than the present one. The key stays, so the files fit together at
   * every moment. Processes that share the directory may call this at the same time.
   *
   * @return whether the files have changed
   */
  @SuppressWarnings("try") // The lock only has to be held.
  public boolean renew(X509Certificate renewed) throws IOException {
    if (!isValidRenewal(renewed)) {
      return false;
    }
    // Several roles may run in one JVM, which cannot lock a file twice, so threads also need a
    // monitor.
    synchronized (RoleCertificateFiles.class) {
      try (FileChannel channel =
              FileChannel.open(
                  directory.resolve(".lock"),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.WRITE,
                  LinkOption.NOFOLLOW_LINKS);
          FileLock lock = FileLocks.acquire(directory, channel::lock)) {
        write(
            new TlsCertificate(
                List.of(renewed), Pem.privateKey(directory.resolve(KEY_AND_CERTIFICATE))));
      }
    }
    return true;
  }

  private boolean isValidRenewal(X509Certificate renewed) throws IOException {
    X509Certificate current = read();
    return renewed.getPublicKey().equals(current.getPublicKey())
        && renewed.getSubjectX500Principal().equals(current.getSubjectX500Principal())
        && CertificateExpiry.of(renewed).isAfter(CertificateExpiry.of(current))
        && TlsCertificate.isSignedBy(renewed, authorities());
  }

  /**
   * Writes the key and the certificate. The file for Kafka is written last, so once it exists, all
   * files exist.
   */
  public void write(TlsCertificate issued) throws IOException {
    Directories.create(directory);
    String certificate = Pem.of(issued.chain());
    String key = Pem.of(issued.key());
    AtomicFile.writePrivate(directory.resolve(KEY), key);
    AtomicFile.writePublic(directory.resolve(CERTIFICATE), certificate);
    AtomicFile.writePrivate(directory.resolve(KEY_AND_CERTIFICATE), key + certificate);
  }

  /**
   * Writes the CA certificates that this role trusts to its {@code ca.pem}. Returns false if the
   * file already had exactly this content.
   */
  public boolean writeAuthorities(List<X509Certificate> authorities) throws IOException {
    Path file = directory.resolve(AUTHORITIES);
    String pem = Pem.of(authorities);
    if (Files.isRegularFile(file) && Files.readString(file).equals(pem)) {
      return false;
    }
    AtomicFile.writePublic(file, pem);
    return true;
  }
}
