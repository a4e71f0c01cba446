package io.sealift.agent.intake;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class IdleStateTest {
  private final IdleState idleState = new IdleState(IdleState.REST_AFTER);

  private long registrationsIn(Duration time) {
    return LongStream.range(0, time.dividedBy(IdleState.TICK))
        .filter(any -> idleState.tick())
        .count();
  }

  @Test
  void anAgentRestsAfterTwoQuietMinutesAndThenRegistersEachMinute() {
    assertThat(registrationsIn(Duration.ofSeconds(118))).isEqualTo(59);
    assertThat(idleState.isResting()).isFalse();

    assertThat(idleState.tick()).as("the rest is announced").isTrue();

    assertThat(idleState.isResting()).isTrue();
    assertThat(registrationsIn(Duration.ofMinutes(10))).isEqualTo(10);
  }

  @Test
  void aWokenAgentRegistersAndTakesTasksAtOnce() throws InterruptedException {
    registrationsIn(Duration.ofSeconds(130));
    assertThat(idleState.whenBusy().isDone()).isFalse();

    idleState.wake();

    assertThat(idleState.whenBusy().isDone()).isTrue();
    assertThat(idleState.tick()).isTrue();
  }

  @Test
  void aRestingAgentSendsChangesAtOnceAndRepeatsThemHourly() {
    assertThat(idleState.isDue("view", "a")).isTrue();
    assertThat(idleState.isDue("view", "a")).as("while busy").isTrue();
    registrationsIn(Duration.ofMinutes(61));

    assertThat(idleState.isDue("view", "a")).isFalse();
    assertThat(idleState.isDue("view", "b")).isTrue();
    assertThat(idleState.isDue("view", "b")).isFalse();
    registrationsIn(Duration.ofMinutes(1));
    assertThat(idleState.isDue("view", "b")).isTrue();
  }
}
