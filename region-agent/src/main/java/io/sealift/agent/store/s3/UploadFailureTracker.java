package io.sealift.agent.store.s3;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a server or a proxy that fails only for large objects. The small object of the health
 * check cannot show this. Safe for use by many threads.
 */
final class UploadFailureTracker {
  private static final Logger LOGGER = LoggerFactory.getLogger(UploadFailureTracker.class);
  private static final int MIN_FAILURES = 3;

  /** A failure is forgotten after this time, because only another upload could confirm it. */
  static final Duration KEPT = Duration.ofMinutes(5);

  private final InstantSource clock;
  private int failures;
  private long smallestBytes;
  private String lastReason = "";
  private Instant lastAt = Instant.EPOCH;

  UploadFailureTracker(InstantSource clock) {
    this.clock = clock;
  }

  synchronized void failed(long bytes, String reason) {
    failures = recentFailures() + 1;
    smallestBytes = failures == 1 ? bytes : Math.min(smallestBytes, bytes);
    lastReason = "uploads of %d bytes or more fail: %s".formatted(smallestBytes, reason);
    lastAt = clock.instant();
    if (failures == MIN_FAILURES) {
      LOGGER.atWarn().addKeyValue("reason", lastReason).log("uploads to the bucket fail");
    }
  }

  synchronized void succeeded(long bytes) {
    if (bytes >= smallestBytes) {
      if (failures >= MIN_FAILURES) {
        LOGGER.atInfo().log("uploads to the bucket work again");
      }
      forget();
    }
  }

  synchronized void forget() {
    failures = 0;
  }

  synchronized Optional<String> problem() {
    return recentFailures() < MIN_FAILURES ? Optional.empty() : Optional.of(lastReason);
  }

  private int recentFailures() {
    return clock.instant().isBefore(lastAt.plus(KEPT)) ? failures : 0;
  }
}
