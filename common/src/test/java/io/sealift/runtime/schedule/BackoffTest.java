package io.sealift.runtime.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackoffTest {
  @Test
  void pausesDoubleUpToTheLimit() {
    assertThat(
            IntStream.rangeClosed(0, 7)
                .mapToObj(tries -> Backoff.TASK.delayAfter(tries).toMillis()))
        .containsExactly(500L, 500L, 1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 16_000L);
  }

  @ParameterizedTest
  @EnumSource
  void anyNumberOfTriesEndsAtTheLongestPause(Backoff backoff) {
    assertThat(backoff.delayAfter(Integer.MAX_VALUE)).isEqualTo(backoff.maxDelay());
  }

  @Test
  void aLoopIsOverIfItsNextPauseWouldPassTheDeadline() {
    // With jitter, the first pause takes 30 to 90 seconds.
    assertThat(
            new RetryLoop(SystemRuntime.INSTANCE, Backoff.REPAIR, Duration.ofSeconds(29))
                .isTimedOut())
        .isTrue();
    assertThat(
            new RetryLoop(SystemRuntime.INSTANCE, Backoff.REPAIR, Duration.ofHours(1)).isTimedOut())
        .isFalse();
    assertThat(new RetryLoop(SystemRuntime.INSTANCE, Backoff.REPAIR).isTimedOut()).isFalse();
  }

  @Test
  void stableJitterSpreadsSitesWithSimilarNames() {
    var seconds =
        IntStream.range(0, 30)
            .mapToObj(site -> Backoff.TASK.withStableJitter(9, "shop-" + site).toSeconds())
            .distinct();

    assertThat(seconds).hasSizeGreaterThan(5).allMatch(pause -> pause >= 8 && pause <= 16);
  }
}
