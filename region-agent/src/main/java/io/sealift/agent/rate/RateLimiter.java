package io.sealift.agent.rate;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * Limits a transfer to a rate, which may change while the transfer runs. A caller's bytes are let
 * through at once, and the next caller is delayed to make up for them. So a block of any size can
 * pass, and the average rate is still right. Threads that share one limiter keep its rate together.
 */
public final class RateLimiter {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private final Time time;

  /** A latch instead of a monitor, because high rates need waits of less than a millisecond. */
  private CountDownLatch rateChanged = new CountDownLatch(1);

  private long bytesPerSecond;
  private long freeAtNanos;

  public RateLimiter(Time time, Optional<Long> bytesPerSecond) {
    this.time = time;
    this.freeAtNanos = time.nanoTime();
    this.bytesPerSecond = bytesPerSecond.orElse(Long.MAX_VALUE);
  }

  /**
   * Sets the limit, or removes it if the argument is empty. Also affects threads that are already
   * waiting.
   */
  public synchronized void limit(Optional<Long> newBytesPerSecond) {
    long wanted = Math.max(1, newBytesPerSecond.orElse(Long.MAX_VALUE));
    if (wanted != bytesPerSecond) {
      long now = time.nanoTime();
      long owedNanos = Math.max(0, freeAtNanos - now);
      // Rescale the outstanding wait to the new rate: at ten times the rate, it takes a tenth of
      // the time.
      freeAtNanos = now + (long) (owedNanos * ((double) bytesPerSecond / wanted));
      bytesPerSecond = wanted;
      rateChanged.countDown();
      rateChanged = new CountDownLatch(1);
    }
  }

  /** The current limit; a very large number if there is none. */
  public synchronized long bytesPerSecond() {
    return bytesPerSecond;
  }

  /**
   * Blocks until the rate limit allows more traffic, and then charges {@code bytes} against the
   * limit. Returns whether it had to wait.
   *
   * @throws FailureException if {@code stop} ends the wait, or with {@code AGENT_STOPPING} after an
   *     interrupt
   */
  public boolean acquire(long bytes, StopSignal stop) throws FailureException {
    for (boolean waited = false; ; waited = true) {
      long owedNanos;
      CountDownLatch changed;
      synchronized (this) {
        long now = time.nanoTime();
        owedNanos = freeAtNanos - now;
        if (owedNanos <= 0) {
          freeAtNanos = now + nanosFor(bytes);
          return waited;
        }
        changed = rateChanged;
      }
      stop.check();
      try {
        var unused =
            time.await(
                changed::await, Duration.ofNanos(Math.min(owedNanos, StopSignal.CHECK.toNanos())));
      } catch (InterruptedException e) {
        throw InterruptibleWaits.agentStopping(e);
      }
    }
  }

  private long nanosFor(long bytes) {
    return bytesPerSecond == Long.MAX_VALUE
        ? 0
        : (long) ((double) bytes * NANOS_PER_SECOND / bytesPerSecond);
  }
}
