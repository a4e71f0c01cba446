package io.sealift.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InterleavedRunnerTest {
  private final List<String> progress = new ArrayList<>();

  @Test
  void everyOtherRoundGoesBackwards() throws Exception {
    new InterleavedRunner(3, Duration.ofDays(1), Duration.ofDays(1), progress::add)
        .measure(List.of(works("a"), works("b")), 1, Optional.empty());

    assertThat(progress)
        .containsExactly(
            "a, warm-up",
            "b, warm-up",
            "a, round 1",
            "b, round 1",
            "b, round 2",
            "a, round 2",
            "a, round 3",
            "b, round 3");
  }

  @Test
  void whatTakesLongRunsInFewerRounds() throws Exception {
    new InterleavedRunner(3, Duration.ofDays(1), Duration.ofDays(1), progress::add)
        .measure(List.of(works("a", 2), works("b")), 1, Optional.empty());

    assertThat(progress)
        .containsExactly(
            "a, warm-up",
            "b, warm-up",
            "a, round 1",
            "b, round 1",
            "b, round 2",
            "a, round 3",
            "b, round 3");
  }

  @Test
  void whatFailsIsLeftOutAndSaidToBeSo() throws Exception {
    List<Outcome> outcomes =
        new InterleavedRunner(2, Duration.ofDays(1), Duration.ofDays(1), progress::add)
            .measure(List.of(fails("a"), works("b")), 1, Optional.empty());

    assertThat(outcomes.get(0)).isEqualTo(new Outcome.NotMeasured("a", "no space", true));
    assertThat(outcomes.get(1)).isInstanceOf(SampleSeries.class);
    assertThat(progress).containsExactly("a, warm-up", "b, warm-up", "b, round 1", "b, round 2");
  }

  private static Case works(String name) {
    return works(name, 1);
  }

  private static Case works(String name, int interval) {
    return new Case(name, () -> new Sample(1, 1)).every(interval);
  }

  private static Case fails(String name) {
    return new Case(
        name,
        () -> {
          throw new IOException("no space");
        });
  }

  @Test
  void aRunThatIsLateEndsAfterItsFirstRound() throws Exception {
    List<Outcome> outcomes =
        new InterleavedRunner(3, Duration.ofDays(1), Duration.ZERO, progress::add)
            .measure(List.of(works("a")), 1, Optional.empty());

    assertThat(SampleSeries.find(outcomes, "a").orElseThrow().samples()).hasSize(1);
  }

  @Test
  void withoutTimeForWarmUpsThereAreNone() throws Exception {
    new InterleavedRunner(1, Duration.ZERO, Duration.ofDays(1), progress::add)
        .measure(List.of(works("a")), 1, Optional.empty());

    assertThat(progress).containsExactly("a, round 1");
  }

  @Test
  void aCaseCanMoveOtherBytesThanItsGroup() throws Exception {
    List<Outcome> outcomes =
        new InterleavedRunner(1, Duration.ZERO, Duration.ofDays(1), progress::add)
            .measure(List.of(works("a").moving(5), works("b")), 100, Optional.empty());

    assertThat(SampleSeries.find(outcomes, "a").orElseThrow().bytes()).isEqualTo(5);
    assertThat(SampleSeries.find(outcomes, "b").orElseThrow().bytes()).isEqualTo(100);
  }
}
