package io.sealift.runtime.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;

/**
 * The clocks of one machine, and all ways to wait. {@link #instant} is the wall clock, which may be
 * wrong or jump. A role waits only through this interface, because a simulation must know when a
 * thread blocks. Thread-safe.
 */
public interface Time extends InstantSource {
  /**
   * Reads the monotonic clock. As with {@link System#nanoTime}, only differences have a meaning.
   */
  long nanoTime();

  /** Blocks for this time. Returns at once if it is not positive. */
  void sleep(Duration duration) throws InterruptedException;

  /**
   * Works as {@link Object#wait(long)}: the caller holds the monitor, and must check its condition
   * again, because the wait may end early. Returns at once if the timeout is not positive.
   */
  void waitOn(Object monitor, Duration timeout) throws InterruptedException;

  /** Waits for an event, such as {@code latch::await}. Returns false after the timeout. */
  boolean await(TimedWait event, Duration timeout) throws InterruptedException;

  /** Works as {@link CompletableFuture#get(long, TimeUnit)}. */
  <T> T get(CompletableFuture<T> result, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException;

  /** Waits until {@code event} has completed in any way. Returns false after the timeout. */
  default boolean awaitDone(CompletableFuture<?> event, Duration timeout)
      throws InterruptedException {
    try {
      var _ = get(event, timeout);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return event.isDone();
    }
  }

  /**
   * Takes a lock that another thread may hold while it waits. An interrupt does not end the wait,
   * but stays set.
   */
  default void lock(Lock lock) {
    waitUninterruptibly(lock::tryLock, () -> sleep(Duration.ofMillis(10)));
  }

  /** Works as {@link CompletableFuture#join}. An interrupt does not end the wait, but stays set. */
  default void join(CompletableFuture<Void> future) {
    waitUninterruptibly(future::isDone, () -> awaitDone(future, Duration.ofMinutes(1)));
    future.join();
  }

  private static void waitUninterruptibly(BooleanSupplier isDone, Worker.Work pause) {
    boolean isInterrupted = false;
    while (!isDone.getAsBoolean()) {
      try {
        pause.run();
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns a clock that never jumps: it starts with the wall clock's time, and continues with the
   * monotonic clock. Use it for waits and validity periods, not for times that people read.
   */
  default InstantSource monotonic() {
    Instant start = instant();
    long startNanos = nanoTime();
    return () -> start.plusNanos(nanoTime() - startNanos);
  }

  /** The signature of the JDK's timed waits for latches, locks and semaphores. */
  @FunctionalInterface
  interface TimedWait {
    boolean await(long timeout, TimeUnit unit) throws InterruptedException;
  }
}
