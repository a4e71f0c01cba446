package io.sealift.runtime.schedule;

import java.time.Instant;
import java.time.InstantSource;

/**
 * A clock that never jumps: it starts with the time of the machine's clock and continues with the
 * monotonic clock. Use it for waits and for validity periods, not for times that people read. Safe
 * for use by many threads.
 */
public final class MonotonicClock implements InstantSource {
  private final Instant start = Instant.now();
  private final long startNanos = System.nanoTime();

  @Override
  public Instant instant() {
    return start.plusNanos(System.nanoTime() - startNanos);
  }
}
