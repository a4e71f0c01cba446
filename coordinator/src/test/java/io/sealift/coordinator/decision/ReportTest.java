package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command.Action;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.lifecycle.TargetLifecycle;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which reports count; and that garbage is garbage. */
class ReportTest {
  private static final AgentId AGENT = new AgentId("agent-2");
  private final FakeRegions cluster = new FakeRegions();
  private TargetCopy target = cluster.creating(copy("t", cluster.image(0, 1), to(SOUTH)), ACME);

  @BeforeEach
  void agents() {
    cluster.agents(NORTH, 4, 4);
    cluster.agents(SOUTH, 4, 4);
  }

  private SnapshotId snapshot() {
    return target.snapshots().get(0);
  }

  private void assertFenced(ReportMessage message) {
    Map<String, Entity> before = new TreeMap<>(cluster.state.entities());
    cluster.report(message);
    assertThat(cluster.last.fencedResults()).isEqualTo(1);
    assertThat(cluster.state.entities()).isEqualTo(before);
  }

  private ReportMessage sealed(TaskHeader head, SnapshotId snapshot, int segment) {
    AttemptId attempt = cluster.attempt();
    return new ReportMessage.SegmentSealed(
        head, attempt, AGENT, snapshot, cluster.receipt(segment, attempt, 100));
  }

  @Test
  void theFirstAttemptsFileCountsAndLaterOnesDoNot() {
    TaskMessage.CopySegment task = cluster.take(TaskMessage.CopySegment.class);
    int segment = task.segment();
    cluster.perform(task);
    Entity counted = cluster.state.find(SealedSegment.key(snapshot(), segment)).orElseThrow();

    assertFenced(sealed(task.head(), snapshot(), segment));

    assertThat(cluster.state.find(SealedSegment.key(snapshot(), segment))).contains(counted);
  }

  @Test
  void aSegmentOfAnotherSnapshotJobRegionOrNumberIsIgnored() {
    TaskHeader head = cluster.take(TaskMessage.CopySegment.class).head();

    assertFenced(sealed(head, new SnapshotId("s-0"), 0));
    assertFenced(sealed(head, snapshot(), 2)); // All zero in the source.
    assertFenced(sealed(head, snapshot(), 99));
    assertFenced(
        sealed(new TaskHeader(head.taskId(), 1, new CopyJobId("j-0"), SOUTH), snapshot(), 0));
    assertFenced(sealed(new TaskHeader(head.taskId(), 1, head.jobId(), NORTH), snapshot(), 0));
  }

  @Test
  void resultsOfARoundThatFailedAreIgnored() {
    TaskMessage.CopySegment late = cluster.take(TaskMessage.CopySegment.class);
    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.NO_SPACE);
    cluster.control(target.jobId(), Action.RETRY);

    assertFenced(sealed(late.head(), late.snapshot().snapshotId(), late.segment()));
  }

  @Test
  void aFailureOfAnEarlierDispatchIsIgnored() {
    TaskMessage first = cluster.take(TaskMessage.CopySegment.class);
    cluster.fail(first, FailureCode.STORE_FAILED);
    cluster.pass(Duration.ofSeconds(1));

    cluster.fail(first, FailureCode.STORE_FAILED);

    assertThat(cluster.last.fencedResults()).isEqualTo(1);
    assertThat(cluster.again(target).failedAttempts()).isEqualTo(1);
  }

  @Test
  void aTaskWhoseTicketsNobodyAcceptsIsPublishedAgain() {
    TaskMessage.CopySegment task = cluster.take(TaskMessage.CopySegment.class);
    int segment = task.segment();

    for (int refusals = 0; refusals < 10; refusals++) {
      cluster.fail(task, FailureCode.NO_TICKET);
      cluster.pass(Duration.ofSeconds(1));
      task =
          cluster
              .all(TaskMessage.CopySegment.class)
              .filter(again -> again.segment() == segment)
              .reduce((earlier, last) -> last)
              .orElseThrow();
    }

    assertThat(cluster.again(target).failedAttempts()).isZero();
  }

  @Test
  void aLateCommitOfACancelledTargetIsIgnored() {
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    TaskMessage commit = cluster.take(TaskMessage.CommitTarget.class);
    cluster.control(target.jobId(), Action.CANCEL);

    cluster.perform(commit);

    assertThat(cluster.last.fencedResults()).isEqualTo(1);
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Cancelled.class);
  }

  @Test
  void whatIsLeftOfACancelledTargetIsDeletedByOneTaskUntilThatIsReported() {
    cluster.control(target.jobId(), Action.CANCEL);
    assertThat(cluster.state.find(PendingSnapshotDeletion.key(snapshot()))).isPresent();
    TaskMessage.DeleteSnapshots task = cluster.take(TaskMessage.DeleteSnapshots.class);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.all(TaskMessage.DeleteSnapshots.class)).isEmpty();
    for (int failures = 0; failures < 20; failures++) {
      cluster.fail(task, FailureCode.STORE_FAILED);
      cluster.now = cluster.now.plusSeconds(17);
      cluster.agents(SOUTH, 4, 4);
      task = cluster.take(TaskMessage.DeleteSnapshots.class);
    }

    cluster.perform(task);

    assertThat(cluster.state.find(PendingSnapshotDeletion.key(snapshot()))).isEmpty();
    assertThat(cluster.state.all(AgentTask.class, AgentTask.KIND)).isEmpty();
  }

  @Test
  void anotherRegionsAgentCannotSayThatASnapshotIsGone() {
    cluster.control(target.jobId(), Action.CANCEL);
    TaskHeader head = cluster.take(TaskMessage.DeleteSnapshots.class).head();
    TaskHeader elsewhere =
        new TaskHeader(new io.sealift.model.TaskId("t-0"), 1, head.jobId(), NORTH);

    cluster.report(
        new ReportMessage.SnapshotsDeleted(
            elsewhere, cluster.attempt(), AGENT, target.snapshots()));

    assertThat(cluster.state.find(PendingSnapshotDeletion.key(snapshot()))).isPresent();
  }

  @Test
  void anInventoryMakesGarbageOnlyOfWhatNobodyKnows() {
    Image image = cluster.image(0);
    SnapshotId unknown = new SnapshotId("s-0");

    inventory(SOUTH, List.of(snapshot(), unknown));
    inventory(NORTH, image.snapshots());

    assertThat(cluster.state.all(PendingSnapshotDeletion.class, PendingSnapshotDeletion.KIND))
        .containsExactly(new PendingSnapshotDeletion(SOUTH, unknown, true));
    assertThat(cluster.take(TaskMessage.DeleteSnapshots.class).snapshots())
        .containsExactly(unknown);
  }

  private void inventory(RegionId region, List<SnapshotId> uncommitted) {
    cluster.report(new ReportMessage.StoreInventory(AGENT, region, uncommitted));
  }

  @Test
  void aTaskTakenBackInItsBatchIsNotPublished() {
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    TaskMessage.CopySegment last = cluster.take(TaskMessage.CopySegment.class);
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    cluster.decider().report(changes, sealed(last.head(), snapshot(), last.segment()), cluster.now);
    assertThat(changes.tasks()).hasSize(1);

    new TargetLifecycle(cluster.context(changes))
        .fail(cluster.again(target), FailureCode.KEY_DISABLED, "because");

    assertThat(changes.tasks()).isEmpty();
  }
}
