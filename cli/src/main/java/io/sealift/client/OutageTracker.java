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
   * The timeout for the first contact. Including JVM startup, a command without a coordinator fails
   * within 5 seconds.
   */
  private static final Duration FIRST_CONTACT = Duration.ofSeconds(4);

  /** The minimum connect timeout: three round trips of 600 ms and one retransmission. */
  private static final Duration SHORTEST_ATTEMPT = Duration.ofSeconds(3);

  private static final int MAX_LOAD = 8;

  private final long createdNanos = System.nanoTime();
  private final Consumer<String> notes;
  private final AtomicBoolean away = new AtomicBoolean();
  private volatile boolean reached;

  /**
   * Creates a tracker with no outage in progress.
   *
   * @param reached whether the coordinator is known to run, so that waiting for it makes sense
   */
  OutageTracker(Consumer<String> notes, boolean reached) {
    this.notes = notes;
    this.reached = reached;
  }

  /** Whether the coordinator is known to run. */
  boolean isReached() {
    return reached;
  }

  /**
   * Returns how many processes compete for each processor here, from 1 to 8. A TLS handshake takes
   * that much longer on a busy machine, which must not pass for a dead link.
   */
  static long load() {
    try {
      double running =
          Double.parseDouble(Files.readString(Path.of("/proc/loadavg")).split(" ", 2)[0]);
      long each = Math.round(running / Runtime.getRuntime().availableProcessors());
      return Math.max(1, Math.min(MAX_LOAD, each));
    } catch (IOException | NumberFormatException e) {
      return 1;
    }
  }

  /** Returns the connect timeout that applies until the coordinator has responded once. */
  Duration connectLimit() {
    return Collections.max(List.of(SHORTEST_ATTEMPT, FIRST_CONTACT.minus(age())));
  }

  /**
   * Whether less than half of the timeout for first reaching the coordinator has passed, so that a
   * retry still fits.
   */
  boolean isEarly() {
    return age().multipliedBy(2).compareTo(FIRST_CONTACT) < 0;
  }

  private Duration age() {
    return Duration.ofNanos(System.nanoTime() - createdNanos);
  }

  void reached() {
    reached = true;
  }

  void began(String problem) {
    if (away.compareAndSet(false, true)) {
      notes.accept(problem + "; trying again");
    }
  }

  /** Shows the user why a reachable coordinator cannot serve the request yet. */
  void waits(String reason) {
    notes.accept(reason + "; trying again");
  }

  void ended(Object endpoint) {
    if (away.compareAndSet(true, false)) {
      notes.accept(endpoint + " is back");
    }
  }
}
