package io.sealift.coordinator.decision.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.cluster.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EngineClockTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private final ClusterState state = new ClusterState();

  private static long after(Duration time) {
    return 17 + time.toNanos();
  }

  @Test
  void itRunsWithTheMonotonicClock() {
    EngineClock clock = EngineClock.resume(state, START, 17);

    assertThat(clock.advanceTo(after(Duration.ofMillis(200)), true))
        .isEqualTo(START.plusMillis(200));
    assertThat(clock.advanceTo(after(Duration.ofMillis(500)), true))
        .isEqualTo(START.plusMillis(500));
  }

  @Test
  void aPauseIsNoMoreThanOneStep() {
    EngineClock clock = EngineClock.resume(state, START, 17);

    assertThat(clock.advanceTo(after(Duration.ofDays(2)), true))
        .isEqualTo(START.plus(EngineClock.MAX_STEP));
  }

  @Test
  void itStandsStillWhileKafkaDoesNotAnswer() {
    EngineClock clock = EngineClock.resume(state, START, 17);

    for (int second = 1; second <= 100; second++) {
      assertThat(clock.advanceTo(after(Duration.ofSeconds(second)), false)).isEqualTo(START);
    }
    assertThat(clock.advanceTo(after(Duration.ofMillis(100_100)), true))
        .isEqualTo(START.plusMillis(100));
  }

  @Test
  void aNewOwnerContinuesWhereTheJournalEndsWhateverItsOwnClockSays() {
    state.apply("outcome/c", new CommandOutcome("c", Optional.of("j-1"), Optional.empty(), START));

    for (Duration error : new Duration[] {Duration.ofDays(400), Duration.ofDays(-400)}) {
      assertThat(EngineClock.resume(state, START.plus(error), 17).advanceTo(17, true))
          .isEqualTo(START);
    }
  }
}
