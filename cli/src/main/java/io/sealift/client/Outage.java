package io.sealift.client;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Says once that a coordinator went away, and once that it is back. Safe for use by many threads.
 */
final class Outage {
  private final Consumer<String> notes;
  private final AtomicBoolean away = new AtomicBoolean();
  private volatile boolean reached;

  /**
   * Creates an outage that has not begun.
   *
   * @param reached whether the coordinator is known to run, so that waiting for it makes sense
   */
  Outage(Consumer<String> notes, boolean reached) {
    this.notes = notes;
    this.reached = reached;
  }

  /** Whether the coordinator is known to run. */
  boolean isReached() {
    return reached;
  }

  void reached() {
    reached = true;
  }

  void began(String problem) {
    if (away.compareAndSet(false, true)) {
      notes.accept(problem + "; trying again");
    }
  }

  /** The coordinator answers, but cannot do the work yet. */
  void waits(String reason) {
    notes.accept(reason + "; trying again");
  }

  void ended(Object endpoint) {
    if (away.compareAndSet(true, false)) {
      notes.accept(endpoint + " is back");
    }
  }
}
