package io.sealift.runtime.schedule;

import java.time.Duration;

/**
 * Runs one piece of work at a time. An unexpected exception does not stop later runs. Thread-safe.
 */
public interface Worker extends AutoCloseable {
  /** A task that may block. It is interrupted when the worker is closed. */
  @FunctionalInterface
  interface Work {
    void run() throws InterruptedException;
  }

  /**
   * Runs the work after the delay {@code initialDelay}, and then with a pause of {@code interval}
   * between runs.
   */
  void repeat(Duration initialDelay, Duration interval, Work work);

  /**
   * Runs the work as soon as the earlier work has ended.
   *
   * @throws java.util.concurrent.RejectedExecutionException if the worker is closed
   */
  void execute(Work work);

  /** Interrupts the running work without waiting for it, and drops all other work. */
  @Override
  void close();
}
