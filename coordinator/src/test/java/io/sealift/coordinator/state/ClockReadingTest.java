package io.sealift.coordinator.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.cluster.ClusterState;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** When elapsed time confirms the wall clock. */
class ClockReadingTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final ClusterState state = new ClusterState();
  private Instant time = START;

  /** The engine runs while the wall clock has this error. Returns the confirmed time's error. */
  private Duration run(Duration length, Duration error) {
    for (Instant end = time.plus(length); time.isBefore(end); time = time.plus(MINUTE)) {
      state.apply(ClockReading.KEY, ClockReading.next(state, time, time.plus(error)));
    }
    return Duration.between(time, ClockReading.confirmed(state, time.plus(error)));
  }

  @Test
  void aSteadyClockIsConfirmedAndRarelyWritten() {
    assertThat(run(Duration.ofMinutes(4), Duration.ZERO)).isZero();
    assertThat(ClockReading.of(state).map(ClockReading::engineTime)).contains(START);
    assertThat(run(Duration.ofDays(1), Duration.ZERO)).isZero();
  }

  @Test
  void aJumpThatIsCorrectedIsNeverConfirmed() {
    run(MINUTE, Duration.ZERO);

    for (int days : new int[] {180, -20_000}) {
      assertThat(run(Duration.ofDays(6), Duration.ofDays(days)).abs())
          .isLessThanOrEqualTo(Duration.ofMinutes(10));
      assertThat(run(Duration.ofMinutes(10), Duration.ZERO)).isZero();
    }
  }

  @Test
  void aStopIsConfirmedAfterTheEngineHasRunAsLong() {
    run(MINUTE, Duration.ZERO);
    Duration stop = Duration.ofHours(12);

    assertThat(run(Duration.ofHours(11), stop)).isLessThan(Duration.ofHours(1));
    assertThat(run(Duration.ofHours(2), stop)).isEqualTo(stop);
  }

  @Test
  void theCorrectionOfAClockThatStartedWrongIsConfirmedAfterAWeek() {
    run(MINUTE, Duration.ofDays(-20_000));

    assertThat(run(Duration.ofDays(6), Duration.ZERO)).isLessThan(Duration.ofDays(-19_999));
    assertThat(run(Duration.ofDays(2), Duration.ZERO)).isZero();
  }

  @Test
  void aJumpAtTheEndOfAnEarlierDoubtGetsItsOwnWeek() {
    run(MINUTE, Duration.ZERO);
    run(Duration.ofDays(6), Duration.ofDays(14));

    assertThat(run(Duration.ofDays(6), Duration.ofDays(180))).isLessThan(Duration.ofHours(1));
  }

  @Test
  void usersSeeATimeOfTheEngineByTheWallClock() {
    run(MINUTE, Duration.ofDays(3));

    assertThat(ClockReading.timeOfDay(state, time)).isEqualTo(time.plus(Duration.ofDays(3)));
  }
}
