package io.sealift.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.SampleSeries;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrafficBaselineTest {
  @ParameterizedTest
  @CsvSource({"4934, true", "4936, false"})
  void aRowMaySendFivePercentMoreThanBefore(long sent, boolean met) {
    List<Outcome> outcomes =
        List.of(new SampleSeries("row", 100_000, List.of(new Sample(1, 1, sent))));

    assertThat(TrafficBaseline.REBUILT.goalOf("row").judge(outcomes).orElseThrow().met())
        .isEqualTo(met);
  }
}
