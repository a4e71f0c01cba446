package io.sealift.cli.terminal;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Lets a command clean up when a signal ends the process (Ctrl-C, {@code kill}, a closed terminal).
 * Java runs no {@code finally} block then. While this object is open, the signal interrupts the
 * command's thread, and the process ends after {@link #close}.
 */
public final class GracefulStop implements AutoCloseable {
  /**
   * How long the shutdown hook waits for the command, which may be stuck in uninterruptible I/O.
   */
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(20);

  private final Thread commandThread = Thread.currentThread();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook = new Thread(this::onShutdown, "graceful-stop");
  private volatile boolean requested;
  private volatile boolean cleaning;

  private GracefulStop() {}

  /**
   * Installs a shutdown hook that interrupts the calling thread and waits for it.
   *
   * @throws InterruptedException if the JVM is already shutting down
   */
  public static GracefulStop ofThisThread() throws InterruptedException {
    GracefulStop stop = new GracefulStop();
    try {
      Runtime.getRuntime().addShutdownHook(stop.hook);
    } catch (IllegalStateException e) {
      throw (InterruptedException) new InterruptedException("the process is ending").initCause(e);
    }
    return stop;
  }

  private void onShutdown() {
    requested = true;
    if (!cleaning) {
      commandThread.interrupt();
    }
    try {
      if (!closed.await(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        // Create the logger lazily, because initializing logging takes longer than most commands
        // run.
        LoggerFactory.getLogger(GracefulStop.class)
            .atWarn()
            .log("the command does not stop; it may leave temporary files");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Whether a termination signal was received. If so, later exceptions may just result from the
   * thread interrupt.
   */
  public boolean isRequested() {
    return requested;
  }

  /**
   * Clears the thread's interrupt flag, and keeps later signals from interrupting it, so that
   * cleanup code can make blocking calls.
   */
  public void startCleaning() {
    cleaning = true;
    Thread.interrupted();
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      requested = true;
    }
  }
}
