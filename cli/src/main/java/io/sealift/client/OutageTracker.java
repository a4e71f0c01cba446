package io.sealift.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Tracks whether the coordinator is reachable, and prints one note when an outage starts and one
 * when it ends. Thread-safe.
 */
final class OutageTracker {
  /**
   * The timeout for first reaching a coordinator. Chosen so that a command fails within 5 seconds,
   * including JVM startup.
   */
  private static final Duration FIRST_CONTACT_TIMEOUT = Duration.ofSeconds(4);

  /** The minimum connect timeout: three round trips of 600 ms and one retransmission. */
  private static final Duration MIN_CONNECT_TIMEOUT = Duration.ofSeconds(3);

  private static final int MAX_LOAD = 8;

  private final long createdNanos = System.nanoTime();
  private final Consumer<String> messages;
  private final AtomicBoolean inOutage = new AtomicBoolean();
  private volatile boolean reached;

  /**
   * Creates a tracker with no outage in progress.
   *
   * @param reached whether the coordinator is known to run, so that waiting for it makes sense
   */
  OutageTracker(Consumer<String> messages, boolean reached) {
    this.messages = messages;
    this.reached = reached;
  }

  /**
   * Whether the coordinator has responded at least once, or was declared running in the
   * constructor. Only then is an outage worth waiting out.
   */
  boolean isReached() {
    return reached;
  }

  /**
   * Returns the load average per CPU, clamped to the range 1 to 8. It scales timeouts, so that a
   * slow TLS handshake on a busy machine is not mistaken for a dead link.
   */
  static long loadFactor() {
    try {
      double loadAverage =
          Double.parseDouble(Files.readString(Path.of("/proc/loadavg")).split(" ", 2)[0]);
      long loadPerCpu = Math.round(loadAverage / Runtime.getRuntime().availableProcessors());
      return Math.clamp(loadPerCpu, 1, MAX_LOAD);
    } catch (IOException | NumberFormatException e) {
      return 1;
    }
  }

  /** Returns the connect timeout that applies until the coordinator has responded once. */
  Duration connectTimeout() {
    return Collections.max(List.of(MIN_CONNECT_TIMEOUT, FIRST_CONTACT_TIMEOUT.minus(age())));
  }

  /**
   * Whether there is still time to retry the first connection: less than half of {@link
   * #FIRST_CONTACT_TIMEOUT} has elapsed.
   */
  boolean canRetryFirstContact() {
    return age().multipliedBy(2).compareTo(FIRST_CONTACT_TIMEOUT) < 0;
  }

  private Duration age() {
    return Duration.ofNanos(System.nanoTime() - createdNanos);
  }

  void markReached() {
    reached = true;
  }

  void reportOutage(String problem) {
    if (inOutage.compareAndSet(false, true)) {
      messages.accept(problem + "; trying again");
    }
  }

  /** Shows the user why a reachable coordinator cannot serve the request yet. */
  void reportWaiting(String reason) {
    messages.accept(reason + "; trying again");
  }

  void reportRecovery(Object endpoint) {
    if (inOutage.compareAndSet(true, false)) {
      messages.accept(endpoint + " is back");
    }
  }
}
