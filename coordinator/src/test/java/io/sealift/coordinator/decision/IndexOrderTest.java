package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.RosStackCommand.CreateStack;
import io.sealift.coordinator.command.RosStackCommand.DeleteStack;
import io.sealift.coordinator.command.RosStackCommand.KeptImages;
import io.sealift.coordinator.command.RosStackCommand.OnFailure;
import io.sealift.coordinator.command.RosStackCommand.StackRequest;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.CopyJobId;
import io.sealift.model.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Indexes that combine several entities are the same for each order of a compacted journal. */
class IndexOrderTest {
  private static final int ORDERS = 50;

  private final FakeRegions cluster = new FakeRegions();
  private final Image image = cluster.image(0);
  private final SnapshotId disk = image.snapshots().get(0);

  /** Returns the live state, and its replays in other orders. */
  private List<ClusterState> states() {
    List<ClusterState> states = new ArrayList<>(List.of(cluster.state));
    var records = new ArrayList<>(cluster.state.entities().entrySet());
    for (int seed = 0; seed < ORDERS; seed++) {
      Collections.shuffle(records, new Random(seed));
      ClusterState replayed = new ClusterState();
      records.forEach(record -> replayed.apply(record.getKey(), record.getValue()));
      states.add(replayed);
    }
    return states;
  }

  private RosStack stack(String name, Optional<Integer> timeoutMinutes) {
    var copy = copy(name, TestImages.twin(cluster, image), to(SOUTH));
    var request =
        new StackRequest(
            name,
            copy,
            Map.of(),
            Optional.empty(),
            timeoutMinutes,
            OnFailure.ROLL_BACK,
            Map.of(),
            Optional.empty());
    String id = cluster.command(ACME, new CreateStack(request)).subject().orElseThrow();
    return cluster.state.find(RosStack.class, RosStack.KIND + id).orElseThrow();
  }

  private void putInGroup(SnapshotId id) {
    SnapshotAttributes attributes =
        SnapshotAttributes.of(cluster.state, id).withResourceGroup(Optional.of("rg-1"));
    cluster.state.apply(attributes.key(), attributes);
  }

  @Test
  void stacksAreDueForTheirRollbackAndThenByTheirDeadline() {
    stack("endless", Optional.empty());
    stack("late", Optional.of(30));
    stack("early", Optional.of(10));
    cluster.control(stack("cancelled", Optional.empty()).jobId(), Command.Action.CANCEL);
    String deleted = stack("deleted", Optional.of(10)).stackId();
    cluster.done(ACME, new DeleteStack(NORTH.value(), deleted, KeptImages.ALL));

    for (ClusterState state : states()) {
      assertThat(state.stacks().dueBefore(Instant.MAX))
          .map(RosStack::name)
          .containsExactly("cancelled", "early", "late");
      assertThat(state.stacks().dueBefore(cluster.now.plus(Duration.ofMinutes(20))))
          .map(RosStack::name)
          .containsExactly("cancelled", "early");
      assertThat(state.stacks().deletedBefore(Instant.MAX))
          .map(RosStack::name)
          .containsExactly("deleted");
    }
  }

  @Test
  void skippedStacksDoNotUseUpTheLimitOfATurn() {
    List<String> skipped = new ArrayList<>();
    for (int i = 0; i < EnginePolicy.STACK_BATCH_SIZE; i++) {
      skipped.add(stack("skipped-" + i, Optional.of(10)).key());
    }
    RosStack last = stack("last", Optional.of(20));
    Instant later = cluster.now.plus(Duration.ofMinutes(21));

    assertThat(
            cluster
                .decider()
                .dueDecisions(new BatchChanges(cluster.state, later), later, skipped::contains))
        .map(Decision::subject)
        .contains(last.key())
        .doesNotContainAnyElementsOf(skipped);
  }

  @Test
  void aSnapshotIsOnlyInTheGroupOfItsOwnAccount() {
    putInGroup(disk);

    for (ClusterState state : states()) {
      assertThat(state.references().hasMembers(ACME, "rg-1")).isTrue();
      assertThat(state.references().hasMembers(BOLD, "rg-1")).isFalse();
      state.apply(Snapshot.KIND + disk, null);
      assertThat(state.references().hasMembers(ACME, "rg-1")).isFalse();
    }
  }

  @Test
  void theCopyOfAnImageInItsOwnRegionIsNoSnapshotOfItsDisk() {
    cluster.agents(NORTH, 4, 4);
    cluster.done(ACME, TestImages.snapshotOf(cluster, disk, "taken"));
    CopyJobId job =
        cluster.accepted(
            ACME,
            new Command.SubmitCopy(
                copy("t", image, TestImages.named(NORTH, "other", Optional.of(true)))));
    cluster.work();
    putInGroup(cluster.target(job, NORTH).snapshots().get(0));

    for (ClusterState state : states()) {
      assertThat(state.snapshots().ofDisk(disk)).map(Snapshot::name).containsExactly("taken");
    }
  }
}
