package io.sealift.agent.rate;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.InterruptibleWaits;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits a transfer to a rate, which may change while the transfer runs. A caller's bytes are let
 * through at once, and the next caller is delayed to make up for them. So a block of any size can
 * pass, and the average rate is still right. Threads that share one limiter keep its rate together.
 */
public final class RateLimiter {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition rateChanged = lock.newCondition();
  private long bytesPerSecond;
  private long freeAtNanos = System.nanoTime();

  public RateLimiter(Optional<Long> bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond.orElse(Long.MAX_VALUE);
  }

  /**
   * Sets the limit, or removes it if the argument is empty. Also affects threads that are already
   * waiting.
   */
  public void limit(Optional<Long> newBytesPerSecond) {
    lock.lock();
    try {
      long wanted = Math.max(1, newBytesPerSecond.orElse(Long.MAX_VALUE));
      if (wanted != bytesPerSecond) {
        long now = System.nanoTime();
        long owedNanos = Math.max(0, freeAtNanos - now);
        // Rescale the outstanding wait to the new rate: at ten times the rate, it takes a tenth of
        // the time.
        freeAtNanos = now + (long) (owedNanos * ((double) bytesPerSecond / wanted));
        bytesPerSecond = wanted;
        rateChanged.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /** The current limit; a very large number if there is none. */
  public long bytesPerSecond() {
    lock.lock();
    try {
      return bytesPerSecond;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Blocks until the rate limit allows more traffic, and then charges {@code bytes} against the
   * limit. Returns whether it had to wait.
   *
   * @throws FailureException if {@code stop} ends the wait, or with {@code AGENT_STOPPING} after an
   *     interrupt
   */
  public boolean acquire(long bytes, StopSignal stop) throws FailureException {
    lock.lock();
    try {
      boolean waited = false;
      while (freeAtNanos - System.nanoTime() > 0) {
        waited = true;
        stop.check();
        long waitNanos =
            Math.min(
                freeAtNanos - System.nanoTime(),
                TimeUnit.MILLISECONDS.toNanos(StopSignal.CHECK_MILLIS));
        await(waitNanos);
      }
      long now = System.nanoTime();
      if (freeAtNanos - now < 0) {
        freeAtNanos = now;
      }
      freeAtNanos += nanosFor(bytes);
      return waited;
    } finally {
      lock.unlock();
    }
  }

  // Ignores the remaining time that awaitNanos returns, because the caller's loop rechecks it.
  @SuppressWarnings("WaitNotInLoop")
  private void await(long nanos) throws FailureException {
    try {
      long left = rateChanged.awaitNanos(nanos);
      assert left <= nanos;
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    }
  }

  private long nanosFor(long bytes) {
    return bytesPerSecond == Long.MAX_VALUE
        ? 0
        : (long) ((double) bytes * NANOS_PER_SECOND / bytesPerSecond);
  }
}
