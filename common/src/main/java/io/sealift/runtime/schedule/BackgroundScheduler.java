package io.sealift.runtime.schedule;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs work periodically on a dedicated thread. An unexpected exception is logged, and does not
 * stop later runs.
 */
public final class BackgroundScheduler implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(BackgroundScheduler.class);
  private final ScheduledExecutorService executor;

  /** A task that may block. It is interrupted when the scheduler is closed. */
  @FunctionalInterface
  public interface Work {
    void run() throws InterruptedException;
  }

  public BackgroundScheduler(String threadName) {
    this.executor =
        Executors.newSingleThreadScheduledExecutor(
            task -> {
              Thread thread = new Thread(task, threadName);
              thread.setDaemon(true);
              return thread;
            });
  }

  /**
   * Runs the work after the delay {@code first}, and then with a pause of {@code interval} between
   * runs.
   */
  public void repeat(Duration first, Duration interval, Work work) {
    ScheduledFuture<?> unused =
        executor.scheduleWithFixedDelay(
            () -> run(work), first.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  public void once(Work work) {
    executor.execute(() -> run(work));
  }

  @SuppressWarnings("checkstyle:IllegalCatch")
  private static void run(Work work) {
    try {
      work.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      LOGGER.atError().setCause(e).log("repeated work failed by a defect");
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
