package io.sealift.net.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.WakeupException;
import org.junit.jupiter.api.Test;

final class ConsumerClockStepGuardTest {
  private Duration ahead = Duration.ZERO;
  private final ClockStepDetector detector = new ClockStepDetector(() -> Instant.now().plus(ahead));
  private final AtomicBoolean woken = new AtomicBoolean();
  private final ConsumerClockStepGuard clock =
      new ConsumerClockStepGuard(() -> woken.set(true), detector);

  private void step(Duration ahead) {
    this.ahead = ahead;
    detector.check();
  }

  @Test
  void aPollThatWaitsForTheWallClockIsEndedWhenThatGoesBack() {
    assertThatThrownBy(() ->
            clock.poll(() -> {
              step(Duration.ofHours(-1));
              assertThat(woken).isTrue();
              throw new WakeupException();
            }))
        .isInstanceOf(KafkaException.class)
        .isNotInstanceOf(WakeupException.class)
        .hasMessageContaining("went back");
  }

  @Test
  void aConsumerFromBeforeAStepBackIsNotPolledAgain() {
    step(Duration.ofMinutes(-1));

    assertThatThrownBy(() -> clock.poll(() -> "records"))
        .hasMessageContaining("a new client is needed");
  }

  @Test
  void aClockThatGoesForwardChangesNothing() {
    step(Duration.ofDays(1));

    assertThat(clock.poll(() -> "records")).isEqualTo("records");
  }

  @Test
  void aClockThatIsPutRightAfterAStepForwardHasGoneBack() {
    step(Duration.ofDays(1));
    step(Duration.ZERO);

    assertThatThrownBy(() -> clock.poll(() -> "records")).hasMessageContaining("went back");
    assertThat(new ConsumerClockStepGuard(() -> {}, detector).poll(() -> "new")).isEqualTo("new");
  }

  @Test
  void aWakeupForAnotherReasonIsPassedOn() {
    WakeupException stop = new WakeupException();

    assertThatThrownBy(() ->
            clock.poll(() -> {
              throw stop;
            }))
        .isSameAs(stop);
  }

  @Test
  void aClientIsReplacedAfterAStepBackAndNotOtherwise() {
    List<String> closed = new ArrayList<>();
    ClockStepSafeKafkaClient<String> client =
        new ClockStepSafeKafkaClient<>(
            () -> "client " + closed.size(), (old, timeout) -> closed.add(old), detector);

    step(Duration.ofHours(1));
    assertThat(client.get()).isEqualTo("client 0");
    step(Duration.ZERO);
    assertThat(client.get()).isEqualTo("client 1");
    client.close(Duration.ZERO);
    step(Duration.ofHours(-1));

    assertThat(closed).containsExactly("client 0", "client 1");
  }
}
