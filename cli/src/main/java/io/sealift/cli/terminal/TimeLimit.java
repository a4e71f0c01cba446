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
  private final Thread command = Thread.currentThread();
  private boolean closed;
  private boolean over;

  /** Starts the timer. If {@code limit} is empty, the timer never expires. */
  public TimeLimit(Optional<Duration> limit) {
    limit.ifPresent(
        time ->
            CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS)
                .execute(this::expire));
  }

  private synchronized void expire() {
    if (!closed) {
      over = true;
      command.interrupt();
    }
  }

  /**
   * Whether the timeout has expired. If so, later exceptions may just result from the thread
   * interrupt.
   */
  public synchronized boolean isOver() {
    return over;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (over) {
      Thread.interrupted();
    }
  }
}
