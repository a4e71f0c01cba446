package io.sealift.net.kafka;

import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects when the machine's clock goes back by more than a second. Kafka's clients use this clock
 * to measure their waits. After a step back by an hour, a poll of 100 ms takes an hour, and so does
 * the next connection. The only remedy is to replace the Kafka client.
 */
final class ClockStepDetector {
  private static final Logger LOGGER = LoggerFactory.getLogger(ClockStepDetector.class);

  // Declared before SYSTEM, whose initializer reads it.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** The shared detector that watches this machine's system clock. */
  static final ClockStepDetector SYSTEM = startSystemDetector();

  private static final long TOLERANCE_MILLIS = 1_000;

  private final InstantSource wallClock;
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private final AtomicInteger backwardSteps = new AtomicInteger();

  // The largest offset of the wall clock from the monotonic clock since the last step back, in
  // milliseconds. Used only by the thread that calls check().
  private long maxOffsetMillis;

  ClockStepDetector(InstantSource wallClock) {
    this.wallClock = wallClock;
    this.maxOffsetMillis = wallClockOffsetMillis();
  }

  private static ClockStepDetector startSystemDetector() {
    ClockStepDetector detector = new ClockStepDetector(InstantSource.system());
    SystemRuntime.INSTANCE
        .worker("wall-clock")
        .repeat(Duration.ZERO, CHECK_INTERVAL, detector::check);
    return detector;
  }

  /**
   * Detects a backward step of the wall clock by comparing it with the monotonic clock. Must be
   * called by only one thread.
   */
  void check() {
    long offsetMillis = wallClockOffsetMillis();
    if (offsetMillis < maxOffsetMillis - TOLERANCE_MILLIS) {
      LOGGER
          .atWarn()
          .addKeyValue("seconds", (maxOffsetMillis - offsetMillis) / 1000)
          .log("the wall clock went back, replacing Kafka's clients");
      maxOffsetMillis = offsetMillis;
      var _ = backwardSteps.incrementAndGet();
      listeners.forEach(Runnable::run);
    }
    maxOffsetMillis = Math.max(maxOffsetMillis, offsetMillis);
  }

  private long wallClockOffsetMillis() {
    return wallClock.millis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  int backwardSteps() {
    return backwardSteps.get();
  }

  /**
   * Registers a listener that runs whenever the wall clock jumps backward, until {@link
   * #removeListener} is called. The listener must be fast and must not throw.
   */
  void addListener(Runnable listener) {
    listeners.add(listener);
  }

  void removeListener(Runnable listener) {
    listeners.remove(listener);
  }
}
