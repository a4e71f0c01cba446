package io.sealift.agent.attempt;

import io.micrometer.core.instrument.Counter;
import io.sealift.protocol.message.StageTimes;
import io.sealift.runtime.schedule.Time;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long each stage of one attempt takes. Like a stopwatch, each call of {@link #lap}
 * adds the time since the previous call, from any thread, to the given stage. Safe for use by many
 * threads.
 */
public final class StageTimer {
  private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

  /** What an attempt spends its time on. */
  public enum Stage {
    KEY_SERVICE,
    TURN,
    LIMIT,
    SOURCE,
    NETWORK,
    COMPARE,
    OPEN,
    SEAL,
    WRITE,
    SYNC;

    String tag() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final Time time;
  private final Map<Stage, Counter> secondsCounters;
  private final Map<Stage, Long> nanosByStage = new EnumMap<>(Stage.class);
  private long lastLapNanos;

  StageTimer(Time time, Map<Stage, Counter> secondsCounters) {
    this.time = time;
    this.lastLapNanos = time.nanoTime();
    this.secondsCounters = secondsCounters;
  }

  /** A timer for work other than a copy. Its times go into no metric. */
  public static StageTimer unreported(Time time) {
    return new StageTimer(time, Map.of());
  }

  /** Adds the time since the last lap to this stage. */
  public synchronized void lap(Stage stage) {
    long now = time.nanoTime();
    nanosByStage.merge(stage, now - lastLapNanos, Long::sum);
    Counter counter = secondsCounters.get(stage);
    if (counter != null) {
      counter.increment((now - lastLapNanos) / NANOS_PER_SECOND);
    }
    lastLapNanos = now;
  }

  public synchronized StageTimes times() {
    return new StageTimes(
        millis(Stage.KEY_SERVICE),
        millis(Stage.TURN),
        millis(Stage.LIMIT),
        millis(Stage.SOURCE),
        millis(Stage.NETWORK),
        millis(Stage.COMPARE),
        millis(Stage.OPEN),
        millis(Stage.SEAL),
        millis(Stage.WRITE),
        millis(Stage.SYNC));
  }

  private long millis(Stage stage) {
    return TimeUnit.NANOSECONDS.toMillis(nanosByStage.getOrDefault(stage, 0L));
  }

  /** The clock that measures the stages. */
  public Time time() {
    return time;
  }
}
