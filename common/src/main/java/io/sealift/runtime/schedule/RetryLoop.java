package io.sealift.runtime.schedule;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The pauses and the deadline of one retry loop. Confined to one thread. */
public final class RetryLoop {
  private final RoleRuntime runtime;
  private final Backoff backoff;
  private final long timeoutNanos;
  private final long startNanos;
  private int tries = 1;
  private Duration nextDelay;

  /** Starts a retry loop without a deadline. */
  public RetryLoop(RoleRuntime runtime, Backoff backoff) {
    this(runtime, backoff, Duration.ofNanos(Long.MAX_VALUE));
  }

  /** Starts a retry loop with a timeout that counts from now. */
  public RetryLoop(RoleRuntime runtime, Backoff backoff, Duration timeout) {
    this.runtime = runtime;
    this.startNanos = runtime.nanoTime();
    this.nextDelay = backoff.withJitter(tries, runtime.random());
    this.backoff = backoff;
    this.timeoutNanos = timeout.toNanos();
  }

  /** Whether the next pause would end after the deadline. */
  public boolean isTimedOut() {
    return runtime.nanoTime() - startNanos + nextDelay.toNanos() > timeoutNanos;
  }

  /** Waits before the next try. Ignores the deadline. */
  public void pause() throws InterruptedException {
    runtime.sleep(nextDelay);
    nextDelay = backoff.withJitter(++tries, runtime.random());
  }

  /** Pauses as long as the condition holds, or until the time is over. */
  public void pauseWhile(BooleanSupplier condition) throws InterruptedException {
    while (condition.getAsBoolean() && !isTimedOut()) {
      pause();
    }
  }
}
