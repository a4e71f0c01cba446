package io.sealift.runtime.schedule;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The pauses and the deadline of one retry loop. Confined to one thread. */
public final class RetryLoop {
  private final Backoff backoff;
  private final long timeoutNanos;
  private final long startNanos = System.nanoTime();
  private int tries = 1;

  /** Starts a retry loop without a deadline. */
  public RetryLoop(Backoff backoff) {
    this(backoff, Duration.ofNanos(Long.MAX_VALUE));
  }

  /** Starts a retry loop with a timeout that counts from now. */
  public RetryLoop(Backoff backoff, Duration timeout) {
    this.backoff = backoff;
    this.timeoutNanos = timeout.toNanos();
  }

  /** Whether the next pause would end after the deadline. */
  public boolean isOver() {
    return System.nanoTime() - startNanos + backoff.after(tries).toNanos() > timeoutNanos;
  }

  /** Waits before the next try. Ignores the deadline. */
  public void pause() throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(backoff.after(tries++).toNanos());
  }
}
