package io.sealift.coordinator.backup;

import io.sealift.runtime.schedule.Backoff;
import java.time.Instant;
import java.util.Optional;

/** Repeats an attempt that has had no effect, with growing pauses. Confined to one thread. */
final class Repetition {
  private Optional<Object> last = Optional.empty();
  private Instant nextAt = Instant.MIN;
  private int tries;

  /** Counts the attempt if it is due. One that differs from the last is due at once. */
  boolean isDue(Object attempt, Instant steady) {
    if (!last.equals(Optional.of(attempt))) {
      last = Optional.of(attempt);
      tries = 0;
    } else if (steady.isBefore(nextAt)) {
      return false;
    }
    nextAt = steady.plus(Backoff.BACKUP.after(++tries));
    return true;
  }

  void forget() {
    last = Optional.empty();
  }
}
