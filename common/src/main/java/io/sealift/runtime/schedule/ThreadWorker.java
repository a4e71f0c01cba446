package io.sealift.runtime.schedule;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A worker on a thread of the operating system. */
final class ThreadWorker implements Worker {
  private static final Logger LOGGER = LoggerFactory.getLogger(ThreadWorker.class);

  private final ScheduledExecutorService executor;

  ThreadWorker(String name) {
    this.executor = Executors.newSingleThreadScheduledExecutor(daemonThreadFactory(name));
  }

  static ThreadFactory daemonThreadFactory(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  @Override
  public void repeat(Duration initialDelay, Duration interval, Worker.Work work) {
    var _ =
        executor.scheduleWithFixedDelay(
            () -> run(work), initialDelay.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void execute(Worker.Work work) {
    executor.execute(() -> run(work));
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // No defect may end a thread unseen.
  static void run(Worker.Work work) {
    try {
      work.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      UnhandledFailures.report(LOGGER, e).log("background work failed by a defect");
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
