package io.sealift.runtime.schedule;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Provides a role's threads. They never keep the process alive, and each logs an unexpected
 * exception of its work. Thread-safe.
 */
public interface Scheduler {
  /** Creates one thread with this name. Work that may hang on a disk needs a separate worker. */
  Worker worker(String name);

  /**
   * Returns an executor that starts each task at once, on a thread with this name. The caller
   * limits the number of tasks. Idle threads end by themselves.
   */
  Executor threads(String name);

  /** Works as {@link CompletableFuture#orTimeout}. */
  <T> CompletableFuture<T> orTimeout(CompletableFuture<T> result, Duration timeout);

  /** Runs {@code work} on a new thread, which ends with it. */
  default void start(String name, Runnable work) {
    Worker worker = worker(name);
    worker.execute(() -> {
      try (worker) {
        work.run();
      }
    });
  }
}
