package io.sealift.coordinator.decision.batch;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.cluster.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * The clock for all waits and deadlines of the engine. It runs only while a coordinator owns the
 * engine and Kafka answers. It stands still during an outage, a pause of the process, or a
 * suspended machine. It never jumps when the wall clock does, and a new owner continues at the
 * newest time in the journal. It therefore lags behind the time of day, which users see. Confined
 * to the engine's thread.
 */
public final class EngineClock {
  /**
   * The most that this clock advances between two readings. The engine reads the clock several
   * times a second. A longer gap means that the process was paused.
   */
  static final Duration MAX_STEP = Duration.ofSeconds(1);

  private Instant time;
  private long lastReadNanos;

  private EngineClock(Instant time, long nanos) {
    this.time = time;
    this.lastReadNanos = nanos;
  }

  /**
   * Creates a clock that resumes at the latest engine time recorded in the cluster state.
   *
   * @param wallClock the start time for a new cluster
   * @param nanos the current value of a monotonic clock
   */
  public static EngineClock resume(ClusterState state, Instant wallClock, long nanos) {
    Stream<Instant> taskTimes =
        state.all(AgentTask.class, AgentTask.KIND).stream().map(AgentTask::phaseSince);
    Instant newest =
        Stream.of(
                taskTimes,
                ClockReading.of(state).map(ClockReading::engineTime).stream(),
                state.expiry().newest().stream(),
                state.stacks().newest().stream())
            .flatMap(times -> times)
            .max(Instant::compareTo)
            .orElse(wallClock);
    return new EngineClock(newest, nanos);
  }

  /**
   * Advances the clock to this reading, and returns the current time.
   *
   * @param nanos the current value of the monotonic clock that was used to create this instance
   * @param isKafkaReachable whether Kafka is reachable; if not, the clock stands still
   */
  public Instant advanceTo(long nanos, boolean isKafkaReachable) {
    Duration elapsed = Duration.ofNanos(nanos - lastReadNanos);
    lastReadNanos = nanos;
    if (isKafkaReachable) {
      time = time.plus(elapsed.compareTo(MAX_STEP) > 0 ? MAX_STEP : elapsed);
    }
    return time;
  }
}
