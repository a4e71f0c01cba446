package io.sealift.cli.role;

import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs a service until the process receives a signal, then stops the service cleanly. */
public final class Foreground {
  private Foreground() {}

  /** Chooses the logging configuration; works only before the first log line. */
  public static void logTo(String configuration) {
    if (System.getProperty("logback.configurationFile") == null) {
      System.setProperty("logback.configurationFile", configuration);
    }
  }

  /**
   * Waits for SIGTERM or SIGINT, closes the service, and ends the process with exit code 0, or 1 if
   * that failed.
   */
  public static void run(AutoCloseable service, PrintWriter err) {
    run(service, new CompletableFuture<>(), err);
  }

  /** The same. If the service cannot continue, prints the reason and ends with exit code 1. */
  static void run(AutoCloseable service, CompletionStage<String> failure, PrintWriter err) {
    AtomicInteger exitCode = new AtomicInteger();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> stop(service, exitCode.get(), err), "stop"));
    err.println("sealift: " + failure.toCompletableFuture().join());
    exitCode.set(1);
    Runtime.getRuntime().exit(1);
  }

  // Without halt, the exit code would be that of the signal, even after a clean stop.
  @SuppressWarnings("IllegalCatch") // AutoCloseable declares no narrower type.
  private static void stop(AutoCloseable service, int wanted, PrintWriter err) {
    int exitCode = wanted;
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
