package io.sealift.app.trial;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs tasks concurrently, such as starting or stopping agents, which spend most of their time
 * waiting.
 */
public final class ParallelTasks {
  private ParallelTasks() {}

  /**
   * Runs each task on a separate thread, and returns when all have ended. Throws the exception of a
   * task that failed.
   */
  public static void run(Collection<? extends Runnable> tasks) {
    ExecutorService executor = Executors.newCachedThreadPool();
    try {
      CompletableFuture.allOf(
              tasks.stream()
                  .map(task -> CompletableFuture.runAsync(task, executor))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw e;
    } finally {
      executor.shutdown();
    }
  }
}
