package io.sealift.agent.server;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Blocks until a Vert.x future completes. Fails on the threads of Vert.x. */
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
  @SuppressWarnings("checkstyle:IllegalCatch") // Vert.x throws checked exceptions undeclared.
  public static <T> T await(Future<T> future, Duration timeout, String action) {
    try {
      return future.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (Exception e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new IllegalStateException("cannot %s: %s".formatted(action, e), e);
    }
  }
}
