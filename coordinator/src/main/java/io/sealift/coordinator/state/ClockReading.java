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
 * length of the jump, or for {@link #LONGEST_DOUBT}. Downtime of the cluster is treated as a jump.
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
  private static final Duration LONGEST_DOUBT = Duration.ofDays(7);

  /**
   * How often the clock reading is written to the journal. After a failover, the engine's count of
   * elapsed time falls behind by at most this much.
   */
  private static final Duration INTERVAL = Duration.ofMinutes(5);

  private static final Duration LEAST_JUMP = Duration.ofSeconds(5);

  @Override
  public String key() {
    return KEY;
  }

  public static Optional<ClockReading> of(EntityLookup state) {
    return state.find(ClockReading.class, KEY);
  }

  /**
   * Returns the clock reading to store in the journal. This is the previous reading, unless {@link
   * #INTERVAL} has passed or the wall clock has jumped.
   */
  public static ClockReading next(EntityLookup state, Instant engineTime, Instant now) {
    ClockReading fresh = new ClockReading(engineTime, now, now, 0);
    ClockReading last = of(state).orElse(fresh);
    Duration passed = Duration.between(last.engineTime, engineTime);
    Duration step = Duration.between(last.wallClock.plus(passed), now).abs();
    boolean jumps = step.compareTo(LEAST_JUMP) > 0;
    if (!jumps && passed.compareTo(INTERVAL) < 0) {
      return last;
    }
    Instant expected = last.confirmed.plus(passed);
    // Only a large clock jump restarts the wait before the wall clock is trusted again. Otherwise a
    // cluster that is shut down every night would never trust its clock.
    Duration doubted =
        step.compareTo(LONGEST_DOUBT) > 0 ? Duration.ZERO : passed.plusSeconds(last.doubtedSeconds);
    Duration gap = Duration.between(expected, now).abs();
    return !jumps && doubted.compareTo(Collections.min(List.of(gap, LONGEST_DOUBT))) >= 0
        ? fresh
        : new ClockReading(engineTime, now, expected, doubted.toSeconds());
  }

  /**
   * Returns the current time in a form that is safe for deletions even if the wall clock has just
   * jumped. This is {@code now}, clamped between the journal's last trusted clock reading and two
   * {@link #INTERVAL}s after it.
   */
  public static Instant confirmed(EntityLookup state, Instant now) {
    Instant from = of(state).map(ClockReading::confirmed).orElse(now);
    Instant until = from.plus(INTERVAL.multipliedBy(2));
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
        .map(at -> time.plus(Duration.between(at.engineTime, at.wallClock)))
        .orElse(time);
  }
}
