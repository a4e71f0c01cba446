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
  private long nextFreeNanos;

  public RateLimiter(Time time, Optional<Long> bytesPerSecond) {
    this.time = time;
    this.nextFreeNanos = time.nanoTime();
    this.bytesPerSecond = bytesPerSecond.orElse(Long.MAX_VALUE);
  }

  /**
   * Sets the limit, or removes it if the argument is empty. Also affects threads that are already
   * waiting.
   */
  public synchronized void setLimit(Optional<Long> newBytesPerSecond) {
    long newRate = Math.max(1, newBytesPerSecond.orElse(Long.MAX_VALUE));
    if (newRate != bytesPerSecond) {
      long now = time.nanoTime();
      long waitNanos = Math.max(0, nextFreeNanos - now);
      // Rescale the outstanding wait to the new rate: at ten times the rate, it takes a tenth of
      // the time.
      nextFreeNanos = now + (long) (waitNanos * ((double) bytesPerSecond / newRate));
      bytesPerSecond = newRate;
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
      long waitNanos;
      CountDownLatch changed;
      synchronized (this) {
        long now = time.nanoTime();
        waitNanos = nextFreeNanos - now;
        if (waitNanos <= 0) {
          nextFreeNanos = now + nanosFor(bytes);
          return waited;
        }
        changed = rateChanged;
      }
      stop.check();
      try {
        var _ =
            time.await(
                changed::await,
                Duration.ofNanos(Math.min(waitNanos, StopSignal.CHECK_INTERVAL.toNanos())));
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
