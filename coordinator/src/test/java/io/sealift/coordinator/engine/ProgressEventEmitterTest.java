package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.TransferMode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProgressEventEmitterTest {
  private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
  private static final RegionId SOUTH = new RegionId("south");

  private final ClusterState state = TestRegions.state(SOUTH);

  private void addTargets(int count) {
    for (int i = 0; i < count; i++) {
      TargetCopy target =
          new TargetCopy(
              new CopyJobId("j-" + i),
              SOUTH,
              new AccountId("alice"),
              false,
              KeyReference.DEFAULT,
              Optional.empty(),
              List.of(),
              new TargetState.Creating(START),
              1,
              0,
              1,
              START,
              TransferMode.AUTO,
              Optional.empty());
      state.apply(target.key(), target);
    }
  }

  /**
   * Returns the events of an engine that turns ten times a second, while each target copies 1,000
   * bytes a second.
   */
  private List<JobEventMessage> eventsIn(int seconds, long bytesTotal) {
    ProgressEventEmitter progress =
        new ProgressEventEmitter(
            (any, target, now) -> {
              long done = Duration.between(START, now).toMillis();
              return new TargetProgress(
                  (int) (100 * done / bytesTotal),
                  bytesTotal,
                  done,
                  Optional.empty(),
                  Optional.empty());
            },
            new RandomIdSource());
    List<JobEventMessage> events = new ArrayList<>();
    for (long millis = 0; millis < seconds * 1000L; millis += 100) {
      BatchChanges changes = new BatchChanges(state, START.plusMillis(millis));
      progress.addTo(changes, changes.time());
      assertThat(changes.records()).as("the journal's records").isEmpty();
      events.addAll(changes.events());
    }
    return events;
  }

  @Test
  void aFastCopyReportsOnceASecond() {
    addTargets(1);

    assertThat(eventsIn(3, 10_000))
        .map(event -> event.data().get("percent"))
        .containsExactly(0, 10, 20);
  }

  @Test
  void aSlowCopyReportsTwiceAMinute() {
    addTargets(1);

    assertThat(eventsIn(70, 1L << 40))
        .map(event -> event.data().get("bytesDone"))
        .containsExactly(0L, 30_000L, 60_000L);
  }

  @Test
  void manyTargetsTakeTurns() {
    addTargets(300);

    assertThat(eventsIn(3, 10_000))
        .map(JobEventMessage::subject)
        .hasSize(300)
        .doesNotHaveDuplicates();
  }
}
