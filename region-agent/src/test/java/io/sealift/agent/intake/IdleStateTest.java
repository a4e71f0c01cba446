package io.sealift.agent.intake;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class IdleStateTest {
  private final IdleState pace = new IdleState(IdleState.REST_AFTER);

  private long registrationsIn(Duration time) {
    return LongStream.range(0, time.dividedBy(IdleState.TICK)).filter(any -> pace.tick()).count();
  }

  @Test
  void anAgentRestsAfterTwoQuietMinutesAndThenRegistersEachMinute() {
    assertThat(registrationsIn(Duration.ofSeconds(118))).isEqualTo(59);
    assertThat(pace.isResting()).isFalse();

    assertThat(pace.tick()).as("the rest is announced").isTrue();

    assertThat(pace.isResting()).isTrue();
    assertThat(registrationsIn(Duration.ofMinutes(10))).isEqualTo(10);
  }

  @Test
  void aWokenAgentRegistersAndTakesTasksAtOnce() throws InterruptedException {
    registrationsIn(Duration.ofSeconds(130));
    assertThat(pace.busy().isDone()).isFalse();

    pace.wake();

    assertThat(pace.busy().isDone()).isTrue();
    assertThat(pace.tick()).isTrue();
  }

  @Test
  void aRestingAgentSendsChangesAtOnceAndRepeatsThemHourly() {
    assertThat(pace.isDue("view", "a")).isTrue();
    assertThat(pace.isDue("view", "a")).as("while busy").isTrue();
    registrationsIn(Duration.ofMinutes(61));

    assertThat(pace.isDue("view", "a")).isFalse();
    assertThat(pace.isDue("view", "b")).isTrue();
    assertThat(pace.isDue("view", "b")).isFalse();
    registrationsIn(Duration.ofMinutes(1));
    assertThat(pace.isDue("view", "b")).isTrue();
  }
}
