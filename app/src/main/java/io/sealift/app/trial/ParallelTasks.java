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
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      CompletableFuture.allOf(
              tasks.stream()
                  .map(task -> CompletableFuture.runAsync(task, threads))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException known) {
        throw known;
      }
      throw e;
    } finally {
      threads.shutdown();
    }
  }
}
