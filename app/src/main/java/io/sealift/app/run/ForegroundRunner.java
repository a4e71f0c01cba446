package io.sealift.app.run;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import io.sealift.runtime.schedule.UnhandledFailures;
import io.sealift.security.cipher.AeadEngine;
import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/** Runs a service until the process receives a signal, then stops the service cleanly. */
public final class ForegroundRunner {
  private ForegroundRunner() {}

  /**
   * Prepares this process for a service, before the service starts.
   *
   * @param configuration a Logback resource, used unless the user has named one. It also applies to
   *     existing loggers, because the checks before a start may have created some
   */
  public static void prepare(String configuration) {
    // Register the cipher's shutdown hook now. The first encryption, such as a backup's, may happen
    // during shutdown, when the JVM accepts no more hooks.
    AeadEngine.registerShutdownHook();
    // Log uncaught exceptions, so that they appear in 'region logs' and 'doctor --report'.
    Thread.setDefaultUncaughtExceptionHandler((thread, exception) ->
        UnhandledFailures.report(LoggerFactory.getLogger(ForegroundRunner.class), exception)
            .log("a thread ended by a defect"));
    if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null) {
      return;
    }
    System.setProperty(ClassicConstants.CONFIG_FILE_PROPERTY, configuration);
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    try {
      new ContextInitializer(context).autoConfig();
    } catch (JoranException e) {
      throw new IllegalStateException("cannot read " + configuration, e);
    }
  }

  /**
   * Waits for SIGTERM or SIGINT, closes the service, and ends the process with exit code 0, or 1 if
   * that failed.
   */
  public static void run(AutoCloseable service, PrintWriter err) {
    run(service, new CompletableFuture<>(), err);
  }

  /**
   * Runs the service until a signal arrives. If {@code failure} completes first, prints its reason
   * and exits with code 1.
   */
  static void run(AutoCloseable service, CompletionStage<String> failure, PrintWriter err) {
    AtomicInteger exitCode = new AtomicInteger();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> stop(service, exitCode.get(), err), "stop"));
    err.println("sealift: " + failure.toCompletableFuture().join());
    exitCode.set(1);
    Runtime.getRuntime().exit(1);
  }

  // Ends with Runtime.halt, because otherwise the exit code would be that of the signal, even after
  // a clean stop.
  @SuppressWarnings("IllegalCatch") // AutoCloseable declares no narrower type.
  private static void stop(AutoCloseable service, int requestedExitCode, PrintWriter err) {
    int exitCode = requestedExitCode;
    try {
      service.close();
    } catch (Exception e) {
      err.println("sealift: cannot stop cleanly: " + e.getMessage());
      exitCode = 1;
    }
    err.flush();
    Runtime.getRuntime().halt(exitCode);
  }
}
