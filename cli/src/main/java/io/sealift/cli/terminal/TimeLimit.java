package io.sealift.cli.terminal;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A timeout for a command. It interrupts the thread that created it, unless {@link #close} is
 * called first.
 */
public final class TimeLimit implements AutoCloseable {
  private final Thread commandThread = Thread.currentThread();
  private boolean closed;
  private boolean expired;

  /** Starts the timer. If {@code limit} is empty, the timer never expires. */
  public TimeLimit(Optional<Duration> limit) {
    limit.ifPresent(timeout ->
        CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .execute(this::expire));
  }

  private synchronized void expire() {
    if (!closed) {
      expired = true;
      commandThread.interrupt();
    }
  }

  /**
   * Whether the timeout has expired. If so, later exceptions may just result from the thread
   * interrupt.
   */
  public synchronized boolean isExpired() {
    return expired;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (expired) {
      Thread.interrupted();
    }
  }
}
