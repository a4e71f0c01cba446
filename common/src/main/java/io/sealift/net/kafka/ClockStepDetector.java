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
  private static final Duration LOOK = Duration.ofSeconds(1);

  /** The shared detector that watches this machine's system clock. */
  static final ClockStepDetector SYSTEM = watched();

  private static final long TOLERANCE_MILLIS = 1_000;

  private final InstantSource source;
  private final Set<Runnable> alarms = ConcurrentHashMap.newKeySet();
  private final AtomicInteger stepsBack = new AtomicInteger();

  // The largest offset of the wall clock from the monotonic clock since the last step back, in
  // milliseconds. Used only by the thread that calls check().
  private long highestLead;

  ClockStepDetector(InstantSource source) {
    this.source = source;
    this.highestLead = lead();
  }

  private static ClockStepDetector watched() {
    ClockStepDetector clock = new ClockStepDetector(InstantSource.system());
    SystemRuntime.INSTANCE.worker("wall-clock").repeat(Duration.ZERO, LOOK, clock::check);
    return clock;
  }

  /**
   * Detects a backward step of the wall clock by comparing it with the monotonic clock. Must be
   * called by only one thread.
   */
  void check() {
    long lead = lead();
    if (lead < highestLead - TOLERANCE_MILLIS) {
      LOGGER
          .atWarn()
          .addKeyValue("seconds", (highestLead - lead) / 1000)
          .log("the wall clock went back, replacing Kafka's clients");
      highestLead = lead;
      int unused = stepsBack.incrementAndGet();
      alarms.forEach(Runnable::run);
    }
    highestLead = Math.max(highestLead, lead);
  }

  private long lead() {
    return source.millis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  int stepsBack() {
    return stepsBack.get();
  }

  /**
   * Registers a listener that runs whenever the wall clock jumps backward, until {@link
   * #removeListener} is called. The listener must be fast and must not throw.
   */
  void addListener(Runnable alarm) {
    alarms.add(alarm);
  }

  void removeListener(Runnable alarm) {
    alarms.remove(alarm);
  }
}
