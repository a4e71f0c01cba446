package io.sealift.coordinator.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.TransferMode;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class QueuePositionsTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final List<RegionId> REGIONS = List.of(new RegionId("east"), new RegionId("west"));

  static LongStream seeds() {
    return LongStream.range(0, 30);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void thePlacesAreInTheOrderThatTheEngineTakes(long seed) {
    ClusterState state = new ClusterState();
    Random random = new Random(seed);
    for (int i = 0; i < 40; i++) {
      addJob(state, random, i);
    }
    QueuePositions positions = QueuePositions.of(state);
    for (RegionId region : REGIONS) {
      List<TargetCopy> queue =
          state.openWork().openTargets().stream()
              .filter(target -> target.region().equals(region))
              .filter(target -> target.state() instanceof TargetState.Waiting)
              .sorted(order(state))
              .toList();
      for (int i = 0; i < queue.size(); i++) {
        assertThat(positions.of(queue.get(i).id())).as("seed " + seed).contains(i + 1);
      }
    }
    long shown =
        state.openWork().openTargets().stream()
            .filter(t -> positions.of(t.id()).isPresent())
            .count();
    long waiting =
        state.openWork().openTargets().stream()
            .filter(t -> t.state() instanceof TargetState.Waiting)
            .count();
    assertThat(shown).isEqualTo(waiting);
  }

  /** Higher priority first, then who waits longer, then by id. */
  private static Comparator<TargetCopy> order(ClusterState state) {
    return Comparator.<TargetCopy>comparingInt(target ->
            -state.find(CopyJob.class, CopyJob.KIND + target.jobId()).orElseThrow().priority())
        .thenComparing(target -> target.state().since())
        .thenComparing(TargetCopy::id);
  }

  private static void addJob(ClusterState state, Random random, int number) {
    CopyJobId id = new CopyJobId("j-" + Integer.toString(random.nextInt(1 << 20), 36) + number);
    CopyJob job =
        new CopyJob(
            id,
            new AccountId("alice"),
            JobKind.COPY,
            JobState.RUNNING,
            new RequestToken("t" + number),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            REGIONS,
            random.nextInt(3),
            Optional.empty(),
            NOW,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    // Replay may show a target before its job.
    if (number % 2 == 0) {
      state.apply(job.key(), job);
    }
    for (RegionId region : REGIONS) {
      Instant since = NOW.plusSeconds(random.nextInt(5));
      TargetState targetState =
          random.nextInt(5) == 0 ? new TargetState.Creating(since) : new TargetState.Waiting(since);
      TargetCopy target =
          new TargetCopy(
              id,
              region,
              new AccountId("alice"),
              false,
              KeyReference.DEFAULT,
              Optional.empty(),
              List.of(new SnapshotId("s-" + number + region)),
              targetState,
              1,
              0,
              1,
              NOW,
              TransferMode.AUTO,
              Optional.empty());
      state.apply(target.key(), target);
    }
    state.apply(
        job.key(), job.withPriority(random.nextInt(3)).withMaxBytesPerSecond(Optional.empty()));
  }
}
