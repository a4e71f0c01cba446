package io.sealift.runtime.schedule;

import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Chooses the log level of an exception that no code has handled. Safe for use by many threads.
 *
 * <p>Such an exception is a defect, unless it is a rejected task. A role that stops does not wait
 * for its threads, so one of them may still pass work or a result to another that has ended. Code
 * that submits to an executor with a limited queue must handle a rejection by itself.
 */
public final class UnhandledFailures {
  private UnhandledFailures() {}

  /** Begins a log record with this cause: at debug level for a rejected task, or else an error. */
  public static LoggingEventBuilder report(Logger logger, Throwable failure) {
    return logger
        .atLevel(failure instanceof RejectedExecutionException ? Level.DEBUG : Level.ERROR)
        .setCause(failure);
  }
}
