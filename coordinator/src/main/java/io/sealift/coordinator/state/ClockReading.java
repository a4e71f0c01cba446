package io.sealift.coordinator.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The engine's last reading of the wall clock. The journal holds one such record.
 *
 * <p>A step that cannot be undone never trusts the wall clock alone. It counts in {@code
 * EngineTime}, or it waits for the confirmed time. That time runs with the engine's. It follows a
 * jump of the wall clock only after the engine has run as long as the jump was, at most {@link
 * #LONGEST_DOUBT}. A stop of the cluster looks like a jump, and counts as one.
 *
 * @param doubtedSeconds how long the confirmed time has differed from the wall clock
 */
public record ClockReading(
    Instant engineTime, Instant wallClock, Instant confirmed, long doubtedSeconds)
    implements Entity {
  public static final String KEY = "engine/clock";

  /**
   * How long a jump of the wall clock stays unconfirmed at most. Equals the shortest waiting period
   * before a key is destroyed.
   */
  private static final Duration LONGEST_DOUBT = Duration.ofDays(7);

  /**
   * How often a reading is journaled. A new owner of the engine loses at most this much of the
   * engine's time.
   */
  private static final Duration INTERVAL = Duration.ofMinutes(5);

  private static final Duration LEAST_JUMP = Duration.ofSeconds(5);

  @Override
  public String key() {
    return KEY;
  }

  public static Optional<ClockReading> of(Entities state) {
    return state.find(ClockReading.class, KEY);
  }

  /** Returns the reading that the journal must hold now. It changes rarely. */
  public static ClockReading next(Entities state, Instant engineTime, Instant now) {
    ClockReading fresh = new ClockReading(engineTime, now, now, 0);
    ClockReading last = of(state).orElse(fresh);
    Duration passed = Duration.between(last.engineTime, engineTime);
    Duration step = Duration.between(last.wallClock.plus(passed), now).abs();
    boolean jumps = step.compareTo(LEAST_JUMP) > 0;
    if (!jumps && passed.compareTo(INTERVAL) < 0) {
      return last;
    }
    Instant expected = last.confirmed.plus(passed);
    // A large jump restarts the wait for confirmation. Small ones do not, or nightly stops would
    // never be
    // confirmed.
    Duration doubted =
        step.compareTo(LONGEST_DOUBT) > 0 ? Duration.ZERO : passed.plusSeconds(last.doubtedSeconds);
    Duration gap = Duration.between(expected, now).abs();
    return !jumps && doubted.compareTo(Collections.min(List.of(gap, LONGEST_DOUBT))) >= 0
        ? fresh
        : new ClockReading(engineTime, now, expected, doubted.toSeconds());
  }

  /**
   * Returns the wall clock's time if the last reading confirms it, and else the nearest time that
   * it confirms. That is at most two intervals too late.
   */
  public static Instant confirmed(Entities state, Instant now) {
    Instant from = of(state).map(ClockReading::confirmed).orElse(now);
    Instant until = from.plus(INTERVAL.multipliedBy(2));
    return Collections.max(List.of(from, Collections.min(List.of(now, until))));
  }

  /** How far the wall clock was ahead of the confirmed time. */
  public Duration jump() {
    return Duration.between(confirmed, wallClock);
  }

  /** Converts an {@code EngineTime} to wall-clock time, for display. */
  public static Instant timeOfDay(Entities state, Instant time) {
    return of(state)
        .map(at -> time.plus(Duration.between(at.engineTime, at.wallClock)))
        .orElse(time);
  }
}
