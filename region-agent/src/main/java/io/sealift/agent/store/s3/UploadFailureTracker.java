package io.sealift.agent.store.s3;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects an S3 server or proxy that fails only for large uploads. The health check would miss
 * this, because its test object is small. Thread-safe.
 */
final class UploadFailureTracker {
  private static final Logger LOGGER = LoggerFactory.getLogger(UploadFailureTracker.class);
  private static final int MIN_FAILURES = 3;

  /**
   * How long a failed upload is remembered. It must expire, because without further uploads nothing
   * would clear it.
   */
  static final Duration FAILURE_EXPIRY = Duration.ofMinutes(5);

  private final InstantSource clock;
  private int failures;
  private long smallestBytes;
  private String lastReason = "";
  private Instant lastFailureAt = Instant.EPOCH;

  UploadFailureTracker(InstantSource clock) {
    this.clock = clock;
  }

  synchronized void recordFailure(long bytes, String reason) {
    failures = recentFailures() + 1;
    smallestBytes = failures == 1 ? bytes : Math.min(smallestBytes, bytes);
    lastReason = "uploads of %d bytes or more fail: %s".formatted(smallestBytes, reason);
    lastFailureAt = clock.instant();
    if (failures == MIN_FAILURES) {
      LOGGER.atWarn().addKeyValue("reason", lastReason).log("uploads to the bucket fail");
    }
  }

  synchronized void recordSuccess(long bytes) {
    if (bytes >= smallestBytes) {
      if (failures >= MIN_FAILURES) {
        LOGGER.atInfo().log("uploads to the bucket work again");
      }
      reset();
    }
  }

  synchronized void reset() {
    failures = 0;
  }

  synchronized Optional<String> problem() {
    return recentFailures() < MIN_FAILURES ? Optional.empty() : Optional.of(lastReason);
  }

  private int recentFailures() {
    return clock.instant().isBefore(lastFailureAt.plus(FAILURE_EXPIRY)) ? failures : 0;
  }
}
