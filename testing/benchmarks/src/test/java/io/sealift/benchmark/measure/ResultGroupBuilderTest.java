package io.sealift.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultGroupBuilderTest {
  private final ResultGroupBuilder ratios =
      new ResultGroupBuilder(
          List.of(
              new SampleSeries("large", 2L << 30, List.of(new Sample(5, 8))),
              new SampleSeries("tiny", 1 << 20, List.of(new Sample(1, 2)))));

  @Test
  void theFixedCostsOfACommandDoNotCountAgainstItsFloor() {
    ratios.toFloor("large", "tiny", 1.5, 1.8);

    assertThat(reported(ratios).outcomes())
        .contains(new Outcome.Value("large / floor", 2, "x the processor time"));
    assertThat(reported(ratios).isMet()).isFalse();
  }

  @Test
  void aRunWithoutGoalsShowsItsRatiosButMissesNothing() {
    ratios.toFloor("large", 1, 1.5);

    ResultGroup group = reported(ratios.judgedIf(false));

    assertThat(group.outcomes()).isEqualTo(reported(ratios).outcomes());
    assertThat(group.judgements()).isEmpty();
    assertThat(ResultGroup.summary(List.of(group))).isEqualTo("no goal was checked");
    assertThat(ResultGroup.summary(List.of(group, reported(ratios))))
        .isEqualTo("goals: 0 met, 1 missed, 1 not checked");
  }

  private static ResultGroup reported(ResultGroupBuilder results) {
    List<ResultGroup> groups = new ArrayList<>();
    results.report("title", groups::add);
    return groups.get(0);
  }

  @Test
  void aCaseThatIsSlowerThanItsLinkAllowsMissesItsGoal() {
    ratios.toSeconds("large", "the link", 4, 1.15);

    assertThat(reported(ratios).outcomes())
        .contains(new Outcome.Value("large / the link", 1.25, "x the time"));
    assertThat(reported(ratios).isMet()).isFalse();
  }
}
