package io.sealift.security.tls;

import io.sealift.model.ReadableTime;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** Checks certificates for expiry, and formats their expiry dates for messages. */
public final class CertificateExpiry {
  /** Users are warned this long before a certificate expires. */
  public static final Duration WARNING_PERIOD = Duration.ofDays(30);

  public static final String REMEDY =
      "replace it, or repeat 'sealift server init' at the server, or 'sealift join' with a new"
          + " token at a site";

  private CertificateExpiry() {}

  public static Instant of(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  /** Returns "expired on DATE" or "expires on DATE". */
  public static String describe(Instant expiresAt, Instant now) {
    return (expiresAt.isAfter(now) ? "expires on " : "expired on ") + ReadableTime.utc(expiresAt);
  }

  /**
   * Checks that a certificate has not expired.
   *
   * @param file the certificate's file, only for the error message
   * @param expiresAt the certificate's expiry time
   * @throws IOException if it has expired; the message says how to get a new one
   */
  public static void requireValid(Path file, Instant expiresAt, Instant now) throws IOException {
    if (!expiresAt.isAfter(now)) {
      throw new IOException("%s: %s; %s".formatted(file, describe(expiresAt, now), REMEDY));
    }
  }
}
