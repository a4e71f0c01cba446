package io.sealift.coordinator.backup;

import io.sealift.runtime.schedule.Backoff;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides when to retry an attempt that has had no effect, with backoff. Confined to one thread.
 */
final class RetryTimer {
  private Optional<Object> last = Optional.empty();
  private Instant nextAt = Instant.MIN;
  private int tries;
  private final String owner;

  /** Timers of different owners, such as regions, get different jitter. */
  RetryTimer(String owner) {
    this.owner = owner;
  }

  /**
   * Returns whether the backoff has elapsed, and if so, starts the next one.
   *
   * @param attempt identifies the action to retry; a new value resets the backoff
   * @param steady the current monotonic time
   */
  boolean isDue(Object attempt, Instant steady) {
    if (!last.equals(Optional.of(attempt))) {
      last = Optional.of(attempt);
      tries = 0;
    } else if (steady.isBefore(nextAt)) {
      return false;
    }
    nextAt = steady.plus(Backoff.BACKUP.withStableJitter(++tries, owner));
    return true;
  }

  void reset() {
    last = Optional.empty();
  }
}
