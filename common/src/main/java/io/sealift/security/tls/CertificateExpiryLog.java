package io.sealift.security.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the expiry and renewal of certificates. Confined to one thread. */
public final class CertificateExpiryLog {
  private static final Logger LOGGER = LoggerFactory.getLogger(CertificateExpiryLog.class);

  private final Map<String, Instant> suppressedUntil = new HashMap<>();

  /**
   * Logs a warning about an expiring certificate, at most once a day, plus once when the
   * certificate has just expired.
   */
  public void warn(String name, Instant expiresAt, Instant now) {
    suppressedUntil.values().removeIf(until -> until.isBefore(now));
    String reason = name + " " + CertificateExpiry.describe(expiresAt, now);
    if (suppressedUntil.putIfAbsent(reason, now.plus(Duration.ofDays(1))) == null) {
      LOGGER.atWarn().addKeyValue("reason", reason).log("certificate must be replaced");
    }
  }

  public static void logRenewed(Path file, Instant expiresAt) {
    LOGGER
        .atInfo()
        .addKeyValue("file", file)
        .addKeyValue("expiresAt", expiresAt)
        .log("certificate renewed");
  }

  public static void logRenewalFailure(IOException error) {
    LOGGER.atWarn().addKeyValue("reason", error.toString()).log("certificate not renewed");
  }
}
