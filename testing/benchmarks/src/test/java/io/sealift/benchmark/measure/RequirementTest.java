package io.sealift.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequirementTest {
  private static final Requirement TWICE = new Requirement.Speed("ours", "theirs", 2);

  private static Outcome measured(String name, double... seconds) {
    return new SampleSeries(
        name, 1 << 20, Arrays.stream(seconds).mapToObj(each -> new Sample(each, 1)).toList());
  }

  @Test
  void theMedianDecidesAndNotTheBestRun() {
    List<Outcome> outcomes = List.of(measured("ours", 9, 1, 2), measured("theirs", 3, 3, 0.1));
    Requirement.Judgement judgement = TWICE.judge(outcomes).orElseThrow();
    assertThat(judgement.ratio()).isEqualTo(1.5, within(1e-9));
    assertThat(judgement.met()).isFalse();
  }

  @Test
  void aRatioThatIsReachedIsMet() {
    List<Outcome> outcomes = List.of(measured("ours", 1), measured("theirs", 2));
    assertThat(TWICE.judge(outcomes).orElseThrow().met()).isTrue();
  }

  @Test
  void whatWasNotMeasuredIsNotJudged() {
    List<Outcome> outcomes =
        List.of(measured("ours", 1), new Outcome.NotMeasured("theirs", "not installed"));
    ResultGroup group = new ResultGroup("group", outcomes, List.of(TWICE));
    assertThat(group.judgements()).isEmpty();
    assertThat(group.isMet()).isTrue();
  }

  @Test
  void aRunWithoutACheckedGoalIsNoSuccess() {
    ResultGroup withoutPeer =
        new ResultGroup("group", List.of(measured("ours", 1)), List.of(TWICE));
    assertThat(ResultGroup.isSuccess(List.of(withoutPeer))).isFalse();
    assertThat(ResultGroup.isSuccess(List.of())).isFalse();
  }

  @Test
  void aFailedCaseFailsTheRunAndASkippedOneIsCounted() {
    ResultGroup met =
        new ResultGroup(
            "group", List.of(measured("ours", 1), measured("theirs", 2)), List.of(TWICE));
    ResultGroup skipped =
        ResultGroup.failed("rsync", new CaseSkippedException("rsync is not installed"));
    ResultGroup failed = ResultGroup.failed("copy", new IOException("no space"));

    assertThat(ResultGroup.isSuccess(List.of(met, skipped))).isTrue();
    assertThat(ResultGroup.isSuccess(List.of(met, failed))).isFalse();
    assertThat(ResultGroup.summary(List.of(met, skipped, failed)))
        .isEqualTo("goals: 1 met, 0 missed, 0 not checked; cases: 1 failed, 1 skipped");
  }

  @Test
  void theMedianOfTheSentBytesMustNotExceedTheShare() {
    List<Sample> samples =
        List.of(new Sample(1, 1, 90), new Sample(1, 1, 10), new Sample(1, 1, 20));
    List<Outcome> outcomes = List.of(new SampleSeries("ours", 200, samples));

    assertThat(new Requirement.TrafficLimit("ours", 0.1).judge(outcomes).orElseThrow().met())
        .isTrue();
    assertThat(new Requirement.TrafficLimit("ours", 0.09).judge(outcomes).orElseThrow().met())
        .isFalse();
  }

  @Test
  void aValueMustBeOnTheRightSideOfItsLimit() {
    List<Outcome> outcomes = List.of(new Outcome.Value("start", 90, "s"));

    assertThat(new Requirement.Limit("start", true, 90).judge(outcomes).orElseThrow().met())
        .isTrue();
    assertThat(new Requirement.Limit("start", true, 89).judge(outcomes).orElseThrow().met())
        .isFalse();
    assertThat(new Requirement.Limit("start", false, 91).judge(outcomes).orElseThrow().met())
        .isFalse();
    assertThat(new Requirement.Limit("other", true, 1).judge(outcomes)).isEmpty();
  }
}
