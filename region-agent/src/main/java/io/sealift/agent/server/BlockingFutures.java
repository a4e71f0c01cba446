package io.sealift.agent.server;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocks until a Vert.x future completes. Must not be used on an event loop. */
public final class BlockingFutures {
  public static final Duration TIMEOUT = Duration.ofSeconds(20);

  private BlockingFutures() {}

  public static <T> T await(Future<T> future, String action) {
    return await(future, TIMEOUT, action);
  }

  /**
   * Waits for the future and returns its result.
   *
   * @param action the action, for error messages such as "cannot open port 9103"
   * @throws IllegalStateException if the future fails or takes longer, or if the thread is
   *     interrupted
   */
  public static <T> T await(Future<T> future, Duration timeout, String action) {
    try {
      return future
          .toCompletionStage()
          .toCompletableFuture()
          .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("cannot %s: %s".formatted(action, e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("cannot %s: interrupted".formatted(action), e);
    }
  }
}
