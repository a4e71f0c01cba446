package io.sealift.coordinator.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The engine's last reading of the wall clock. The journal holds one such record.
 *
 * <p>Irreversible steps, such as deletions, never rely on the wall clock alone. They use {@code
 * EngineClock}, which counts the engine's running time, or the <em>confirmed time</em>, which is
 * the wall clock without its recent jumps. A jump is accepted once the engine has run for the
 * length of the jump, or for {@link #MAX_DOUBT_PERIOD}. Downtime of the cluster is treated as a
 * jump.
 *
 * @param doubtedSeconds how long the confirmed time has differed from the wall clock
 */
public record ClockReading(
    Instant engineTime, Instant wallClock, Instant confirmed, long doubtedSeconds)
    implements Entity {
  public static final String KEY = "engine/clock";

  /**
   * The longest time that the engine distrusts the wall clock after the clock has jumped. Equals
   * the shortest waiting period before a key is destroyed.
   */
  private static final Duration MAX_DOUBT_PERIOD = Duration.ofDays(7);

  /**
   * How often the clock reading is written to the journal. After a failover, the engine's count of
   * elapsed time falls behind by at most this much.
   */
  private static final Duration WRITE_INTERVAL = Duration.ofMinutes(5);

  private static final Duration MIN_JUMP = Duration.ofSeconds(5);

  @Override
  public String key() {
    return KEY;
  }

  public static Optional<ClockReading> of(EntityLookup state) {
    return state.find(ClockReading.class, KEY);
  }

  /**
   * Returns the clock reading to store in the journal. This is the previous reading, unless {@link
   * #WRITE_INTERVAL} has passed or the wall clock has jumped.
   */
  public static ClockReading next(EntityLookup state, Instant engineTime, Instant now) {
    ClockReading confirmedReading = new ClockReading(engineTime, now, now, 0);
    ClockReading last = of(state).orElse(confirmedReading);
    Duration elapsed = Duration.between(last.engineTime, engineTime);
    Duration clockStep = Duration.between(last.wallClock.plus(elapsed), now).abs();
    boolean hasJumped = clockStep.compareTo(MIN_JUMP) > 0;
    if (!hasJumped && elapsed.compareTo(WRITE_INTERVAL) < 0) {
      return last;
    }
    Instant expected = last.confirmed.plus(elapsed);
    // Only a large clock jump restarts the wait before the wall clock is trusted again. Otherwise a
    // cluster that is shut down every night would never trust its clock.
    Duration doubted =
        clockStep.compareTo(MAX_DOUBT_PERIOD) > 0
            ? Duration.ZERO
            : elapsed.plusSeconds(last.doubtedSeconds);
    Duration gap = Duration.between(expected, now).abs();
    return !hasJumped && doubted.compareTo(Collections.min(List.of(gap, MAX_DOUBT_PERIOD))) >= 0
        ? confirmedReading
        : new ClockReading(engineTime, now, expected, doubted.toSeconds());
  }

  /**
   * Returns the current time in a form that is safe for deletions even if the wall clock has just
   * jumped. This is {@code now}, clamped between the journal's last trusted clock reading and two
   * {@link #WRITE_INTERVAL}s after it.
   */
  public static Instant confirmed(EntityLookup state, Instant now) {
    Instant from = of(state).map(ClockReading::confirmed).orElse(now);
    Instant until = from.plus(WRITE_INTERVAL.multipliedBy(2));
    return Collections.max(List.of(from, Collections.min(List.of(now, until))));
  }

  /**
   * Returns how far the wall clock has recently jumped, positive for forward. Zero once the engine
   * has run long enough to accept the new time as correct.
   */
  public Duration jump() {
    return Duration.between(confirmed, wallClock);
  }

  /**
   * Converts a time of the {@code EngineClock}, which stops while no engine runs, to wall-clock
   * time for display.
   */
  public static Instant timeOfDay(EntityLookup state, Instant time) {
    return of(state)
        .map(reading -> time.plus(Duration.between(reading.engineTime, reading.wallClock)))
        .orElse(time);
  }
}
