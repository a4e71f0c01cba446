package io.sealift.agent;

import io.sealift.agent.attempt.RunningAttempts;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreAdmission;
import io.sealift.agent.store.StoreException;
import io.sealift.schedule.Schedule;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic work of an agent. Each kind has a thread, because the store can hang. Thread-safe.
 */
final class Housekeeping implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger(Housekeeping.class);
  private static final Duration STORE_WATCH = Duration.ofSeconds(2);

  private final Schedule timer = new Schedule("housekeeping");
  private final Schedule checks = new Schedule("store");
  private final Schedule space = new Schedule("store-space");
  private final Schedule sweeps = new Schedule("sweep");
  private final Schedule stalls = new Schedule("stalls");

  /** Repeats work that does not read the store. */
  void repeat(Duration period, Schedule.Work quick) {
    timer.repeat(period, period, quick);
  }

  void watchStalls(Schedule.Work watch) {
    stalls.repeat(RunningAttempts.WATCH_INTERVAL, RunningAttempts.WATCH_INTERVAL, watch);
  }

  void ask(StoreWatch store) {
    space.repeat(STORE_WATCH, STORE_WATCH, store::ask);
  }

  void sweep(Duration period, Schedule.Work sweep) {
    sweeps.repeat(period, period, sweep);
  }

  /** Calls {@code lost} when the directory no longer holds the accepted store. */
  void watch(SegmentStore store, StoreAdmission admission, Runnable lost) {
    checks.repeat(
        STORE_WATCH,
        STORE_WATCH,
        () -> {
          try {
            if (!store.checkHealth() || admission.verdict() != StoreAdmission.Verdict.ACCEPTED) {
              lost.run();
            }
          } catch (StoreException e) {
            // The store may become available again. Until then, each operation that needs it fails.
            LOGGER.atWarn().setCause(e).log("store cannot be checked");
          }
        });
  }

  @Override
  public void close() {
    timer.close();
    checks.close();
    space.close();
    sweeps.close();
    stalls.close();
  }
}
