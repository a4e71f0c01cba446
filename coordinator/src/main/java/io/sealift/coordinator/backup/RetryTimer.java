package io.sealift.coordinator.backup;

import io.sealift.runtime.schedule.Backoff;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides when to retry an attempt that has had no effect, with backoff. Confined to one thread.
 */
final class RetryTimer {
  private Optional<Object> lastAttempt = Optional.empty();
  private Instant nextAt = Instant.MIN;
  private int tries;
  private final String jitterKey;

  /** Timers of different owners, such as regions, get different jitter. */
  RetryTimer(String jitterKey) {
    this.jitterKey = jitterKey;
  }

  /**
   * Returns whether the backoff has elapsed, and if so, starts the next one.
   *
   * @param attempt identifies the action to retry; a new value resets the backoff
   * @param now the current monotonic time
   */
  boolean isDue(Object attempt, Instant now) {
    if (!lastAttempt.equals(Optional.of(attempt))) {
      lastAttempt = Optional.of(attempt);
      tries = 0;
    } else if (now.isBefore(nextAt)) {
      return false;
    }
    nextAt = now.plus(Backoff.BACKUP.withStableJitter(++tries, jitterKey));
    return true;
  }

  void reset() {
    lastAttempt = Optional.empty();
  }
}
