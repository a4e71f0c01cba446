package io.sealift.agent.monitor;

import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreSpace;
import io.sealift.model.WriteFailureCause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the store's free space and health, and caches them for the heartbeat and the metrics. So a
 * hung store cannot block the heartbeat and make the agent seem dead. Thread-safe.
 */
public final class StoreMonitor {
  public static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private static final Logger LOGGER = LoggerFactory.getLogger(StoreMonitor.class);
  private static final int HANG_TIMEOUT_SECONDS = 20;
  private static final int WRITE_TEST_INTERVAL_SECONDS = 10;

  private final SegmentStore store;
  private final AtomicInteger secondsSinceResponse = new AtomicInteger();
  private final AtomicInteger busySeconds = new AtomicInteger();
  private volatile StoreSpace space = new StoreSpace(0, 0);
  private volatile Optional<String> failure = Optional.empty();

  public StoreMonitor(SegmentStore store) {
    this.store = store;
    poll();
  }

  /** Refreshes the store's free space and health. Blocks for as long as the store hangs. */
  public void poll() {
    try {
      space = store.space();
      // Test a write, as a frozen disk still answers reads. Skip it when idle, so disks can sleep.
      if (busySeconds.get() >= WRITE_TEST_INTERVAL_SECONDS || failure.isPresent()) {
        busySeconds.set(0);
        store.requireWritable();
      }
      failure = Optional.empty();
    } catch (StoreException e) {
      if (failure.isEmpty()) {
        LOGGER.atWarn().setCause(e).log("store cannot be checked");
      }
      // A full or read-only disk can still be read, and is reported separately as a write problem.
      failure =
          WriteFailureCause.ofDisk(e).isPresent()
              ? Optional.empty()
              : Optional.ofNullable(e.getMessage());
    }
    secondsSinceResponse.set(0);
  }

  /**
   * Calls {@code onStoreLost} when the directory no longer holds the store that the journal records
   * for this region.
   */
  public void check(StoreAcceptanceTracker acceptance, Runnable onStoreLost) {
    try {
      if (!store.checkHealth() || acceptance.verdict() != StoreAcceptanceTracker.Verdict.ACCEPTED) {
        onStoreLost.run();
      }
    } catch (StoreException e) {
      // The store may become available again. Until then, each operation that needs it fails.
      LOGGER.atWarn().setCause(e).log("store cannot be checked");
    }
  }

  /**
   * Advances the timers that detect a hung store. Must be called once a second. Time is measured by
   * counting calls, so that suspending the process does not cause a timeout.
   */
  public void tick(boolean hasAttempts) {
    secondsSinceResponse.incrementAndGet();
    busySeconds.updateAndGet(seconds -> hasAttempts ? seconds + 1 : 0);
  }

  public StoreSpace space() {
    return space;
  }

  public Optional<String> problem() {
    return secondsSinceResponse.get() > HANG_TIMEOUT_SECONDS
        ? Optional.of(
            "the store has not answered for more than %d s".formatted(HANG_TIMEOUT_SECONDS))
        : store.problem().or(() -> failure);
  }
}
