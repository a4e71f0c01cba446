package io.sealift.coordinator.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.progress.TargetStatistics.Rates;
import java.util.List;
import org.junit.jupiter.api.Test;

class RateHistoryTest {
  private static final long BEGIN = 1_000_000;
  private final RateHistory history = new RateHistory();

  private static long sum(Rates rates) {
    return rates.bytes().stream().mapToLong(Long::longValue).sum();
  }

  @Test
  void eachSecondHasWhatWasDoneInIt() {
    history.add(BEGIN, 5);
    history.add(BEGIN + 2, 7);
    history.add(BEGIN + 2, 1);

    assertThat(history.rates()).isEqualTo(new Rates(BEGIN, 1, List.of(5L, 0L, 8L)));
  }

  @Test
  void whatComesLateCountsWhereItBelongsOrAtTheBegin() {
    history.add(BEGIN, 1);
    history.add(BEGIN + 1, 2);
    history.add(BEGIN, 4);
    history.add(BEGIN - 100, 8);

    assertThat(history.rates().bytes()).containsExactly(13L, 2L);
  }

  @Test
  void aLongCopyHasLongerStepsAndLosesNothing() {
    for (int second = 0; second < 10_000; second++) {
      history.add(BEGIN + second, second);
    }
    Rates rates = history.rates();

    assertThat(rates.stepSeconds()).isEqualTo(64);
    assertThat(rates.bytes()).hasSize(157);
    assertThat(sum(rates)).isEqualTo(10_000L * 9_999 / 2);
    assertThat(rates.bytes().get(1)).isEqualTo(64L * 64 + 64L * 63 / 2);
  }

  @Test
  void aClockFarAheadTakesNoMemory() {
    history.add(BEGIN, 1);
    history.add(Long.MAX_VALUE / 4, 2);

    assertThat(history.rates().bytes()).hasSizeLessThanOrEqualTo(RateHistory.MAX_STEPS);
    assertThat(sum(history.rates())).isEqualTo(3);
  }
}
