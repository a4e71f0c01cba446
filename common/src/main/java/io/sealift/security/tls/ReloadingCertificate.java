package io.sealift.security.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;

/**
 * Provides a process's TLS certificate from a PEM file, and picks up a replaced file without a
 * restart. Thread-safe.
 */
public final class ReloadingCertificate {
  private final Path file;
  private volatile X509Certificate lastLoaded;

  private ReloadingCertificate(Path file, X509Certificate certificate) {
    this.file = file;
    this.lastLoaded = certificate;
  }

  /**
   * Reads the file for the first time.
   *
   * @throws IOException if it has no certificate, or an expired one
   */
  public static ReloadingCertificate open(Path file, Instant now) throws IOException {
    X509Certificate certificate = Pem.certificates(file).get(0);
    CertificateExpiry.requireValid(file, CertificateExpiry.of(certificate), now);
    return new ReloadingCertificate(file, certificate);
  }

  /**
   * Reads the certificate, if a file is configured.
   *
   * @throws IOException if the file has no certificate, or an expired one
   */
  public static Optional<ReloadingCertificate> open(Optional<Path> file, Instant now)
      throws IOException {
    return file.isPresent() ? Optional.of(open(file.get(), now)) : Optional.empty();
  }

  public Path file() {
    return file;
  }

  /**
   * Reloads the certificate from its file. If the file is unreadable, returns the certificate that
   * was last loaded.
   */
  public X509Certificate current() {
    try {
      X509Certificate loaded = Pem.certificates(file).get(0);
      lastLoaded = loaded;
      return loaded;
    } catch (IOException e) {
      return lastLoaded;
    }
  }

  public Instant expiresAt() {
    return CertificateExpiry.of(current());
  }
}
