package io.sealift.coordinator.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.progress.OneTarget.Said;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.StageTimes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The steps of a target that are kept for its users. */
final class TargetStatisticsTest extends OneTarget {
  private static final StageTimes TIMES = new StageTimes(1, 2, 3, 4, 5, 0, 6, 7, 8, 9);

  private static Said sealed(int segment, String attempt, Instant at) {
    return new Said(
        new SegmentSealed(
            head(segment),
            new AttemptId(attempt),
            AGENT,
            TARGET,
            receipt(segment, attempt),
            0,
            Optional.of(TIMES)),
        at);
  }

  @Test
  void timesAndRatesOfAnAttemptCountOnceAndAreKeptWhenTheTargetIsDone() {
    dispatch(0);
    say(running(0, "a-1", 10, NOW));
    say(sealed(0, "a-1", NOW.plusSeconds(2)));
    say(sealed(0, "a-1", NOW.plusSeconds(3)));
    say(sealed(0, "a-2", NOW.plusSeconds(3)));
    TargetId id = new TargetId(JOB, EAST);
    TargetStatistics statistics = aggregator.statistics(id);

    assertThat(statistics.times()).isEqualTo(TIMES.plus(TIMES));
    assertThat(statistics.rates())
        .isEqualTo(
            new TargetStatistics.Rates(
                NOW.getEpochSecond(),
                1,
                List.of(10L, plainBytes() / 2 - 5, plainBytes() / 2 - 5, plainBytes())));

    put(target(new TargetState.Available(NOW, 0), false));
    aggregator.sweep(state, NOW.plusSeconds(4));
    assertThat(aggregator.statistics(id)).isEqualTo(statistics);
    say(sealed(1, "a-3", NOW.plusSeconds(5)));
    aggregator.sweep(state, NOW.plusSeconds(6));
    assertThat(aggregator.statistics(id)).isEqualTo(statistics);
    assertThat(aggregator.statistics(new TargetId(new CopyJobId("j-2"), EAST)))
        .isEqualTo(TargetStatistics.NONE);
  }

  @Test
  void aDiskHasWhatIsSealedOfItAndWhatRuns() {
    dispatch(1);
    say(running(1, "a-1", 70, NOW));
    put(new SealedSegment(TARGET, receipt(0, "a-0"), 0));

    TargetCopy target = target(new TargetState.Creating(NOW), false);
    assertThat(aggregator.diskBytes(state, target)).isEqualTo(Map.of(TARGET, plainBytes() + 70));
  }
}
