package io.sealift.coordinator.decision.lifecycle;

import static io.sealift.coordinator.TestCommands.complete;
import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.DeleteSnapshot;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.Action;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A target's way from its request to its end, and what users may do on it. */
class LifecycleTest {
  private final FakeRegions cluster = new FakeRegions();

  @BeforeEach
  void agents() {
    cluster.agents(NORTH, 4, 4);
    cluster.agents(SOUTH, 4, 4);
  }

  private TargetCopy creating(Integer... segments) {
    return cluster.creating(copy("copy-1", cluster.image(segments), to(SOUTH)), ACME);
  }

  private TargetCopy failed() {
    TargetCopy target = creating(0);
    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.NO_SPACE);
    return cluster.again(target);
  }

  private CommandOutcome control(TargetCopy target, Action action) {
    return cluster.control(target.jobId(), action);
  }

  @Test
  void aCopyGoesThroughAllItsStates() {
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0, 2), to(SOUTH))));
    assertThat(cluster.target(job, SOUTH).state()).isInstanceOf(TargetState.Preflight.class);
    cluster.perform(cluster.take(TaskMessage.PrepareTarget.class));
    assertThat(cluster.target(job, SOUTH).state()).isInstanceOf(TargetState.Creating.class);
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    assertThat(cluster.target(job, SOUTH).state()).isInstanceOf(TargetState.Creating.class);
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    assertThat(cluster.target(job, SOUTH).state()).isInstanceOf(TargetState.Committing.class);
    assertThat(cluster.image(cluster.target(job, SOUTH)).status()).isEqualTo(ImageStatus.CREATING);

    cluster.perform(cluster.take(TaskMessage.CommitTarget.class));

    TargetCopy target = cluster.target(job, SOUTH);
    assertThat(target.state()).isInstanceOf(TargetState.Available.class);
    assertThat(cluster.image(target).status()).isEqualTo(ImageStatus.AVAILABLE);
    assertThat(cluster.snapshot(target).status()).isEqualTo(Snapshot.Status.AVAILABLE);
    assertThat(cluster.job(job).state()).isEqualTo(JobState.SUCCEEDED);
    assertThat(cluster.state.all(AgentTask.class, AgentTask.KIND)).isEmpty();
  }

  @Test
  void anImageOfZerosGoesStraightThrough() {
    TargetCopy target = creating();

    assertThat(target.state()).isInstanceOf(TargetState.Committing.class);
    assertThat(cluster.take(TaskMessage.CommitTarget.class).snapshots().get(0).segments())
        .isEmpty();
  }

  @Test
  void aPausedTargetKeepsWhatIsSealedAndResumesTheRest() {
    TargetCopy target = creating(0, 1, 2);
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    TaskMessage late = cluster.take(TaskMessage.CopySegment.class);

    control(target, Action.PAUSE);
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Paused.class);
    assertThat(cluster.state.openWork().tasksOf(target.id())).isEmpty();
    cluster.perform(late); // Sealed before the pause was heard of: it counts.
    cluster.tasks.clear();
    control(target, Action.RESUME);

    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Creating.class);
    assertThat(cluster.all(TaskMessage.CopySegment.class).map(t -> t.segment())).containsExactly(2);
  }

  @Test
  void aTargetPausedInPreflightIsPreparedAnew() {
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));
    TaskMessage first = cluster.take(TaskMessage.PrepareTarget.class);
    cluster.control(job, Action.PAUSE);
    cluster.control(job, Action.RESUME);

    cluster.perform(first);

    assertThat(cluster.last.fencedResults()).isEqualTo(1);
    assertThat(cluster.target(job, SOUTH).state()).isInstanceOf(TargetState.Preflight.class);
    cluster.work();
    assertThat(cluster.target(job, SOUTH).state()).isInstanceOf(TargetState.Available.class);
  }

  @Test
  void aTargetIsCancelledInEachStateAndLeavesNothing() {
    for (int steps = 0; steps < 3; steps++) {
      TargetCopy source = cluster.target(cluster.image(0).jobId(), NORTH);
      CopyJobId job =
          cluster.accepted(
              ACME, new Command.SubmitCopy(copy("t" + steps, cluster.image(source), to(SOUTH))));
      for (int i = 0; i < steps; i++) {
        cluster.perform(cluster.tasks.remove(0));
      }
      TaskMessage late = cluster.tasks.remove(0);

      assertThat(cluster.control(job, Action.CANCEL).refusal()).isEmpty();

      TargetCopy target = cluster.target(job, SOUTH);
      assertThat(target.state()).isInstanceOf(TargetState.Cancelled.class);
      assertThat(cluster.job(job).state()).isEqualTo(JobState.CANCELLED);
      assertThat(cluster.state.find(Image.KIND + target.imageId().orElseThrow())).isEmpty();
      cluster.perform(late);
      assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Cancelled.class);
      cluster.work();
      assertThat(cluster.state.all(PendingSnapshotDeletion.class, PendingSnapshotDeletion.KIND))
          .isEmpty();
      assertThat(cluster.state.all(AgentTask.class, AgentTask.KIND)).isEmpty();
    }
  }

  @Test
  void aWaitingAndAPausedTargetAreCancelled() {
    TargetCopy target = creating(0);
    control(target, Action.PAUSE);

    control(target, Action.CANCEL);

    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Cancelled.class);
    assertThat(control(target, Action.CANCEL).refusal()).isEmpty(); // It is so already.
    assertThat(control(target, Action.RESUME).refusal().orElseThrow().message())
        .endsWith("it was cancelled, so start a new one");
  }

  @Test
  void anAvailableTargetIsNotCancelled() {
    TargetCopy target = creating(0);
    cluster.work();

    assertThat(control(target, Action.CANCEL).refusal()).isPresent();
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Available.class);
  }

  @Test
  void aFailedTargetIsRetriedInNewSnapshotsUnderTheSameImageId() {
    TargetCopy before = failed();

    control(before, Action.RETRY);

    TargetCopy after = cluster.again(before);
    assertThat(after.round()).isEqualTo(2);
    assertThat(after.imageId()).isEqualTo(before.imageId());
    assertThat(after.snapshots()).doesNotContainAnyElementsOf(before.snapshots());
    assertThat(cluster.image(after).snapshots()).isEqualTo(after.snapshots());
    assertThat(cluster.job(after.jobId()).state()).isEqualTo(JobState.RUNNING);
    cluster.work();
    assertThat(cluster.image(after).status()).isEqualTo(ImageStatus.AVAILABLE);
    assertThat(cluster.job(after.jobId()).state()).isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void aRetryIsRefusedWhenTheImageWasDeleted() {
    TargetCopy target = failed();
    cluster.done(
        ACME,
        new DeleteImage(
            Optional.empty(), target.imageId().orElseThrow().value(), SnapshotRetention.DELETE));

    assertThat(
            cluster.refusal(
                ACME, new Command.ControlJob(target.jobId(), Optional.empty(), Action.RETRY)))
        .contains("was deleted");
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.CreateFailed.class);
  }

  @Test
  void aRetryIsRefusedWhileAnotherJobCopiesTheImage() {
    TargetCopy target = failed();
    ImageId source = cluster.job(target.jobId()).sourceImage().orElseThrow();
    Image image = cluster.state.find(Image.class, Image.KIND + source).orElseThrow();
    CopyJobId other = cluster.accepted(ACME, new Command.SubmitCopy(copy("t", image, to(SOUTH))));
    Command retry = new Command.ControlJob(target.jobId(), Optional.empty(), Action.RETRY);

    assertThat(cluster.refusal(ACME, retry))
        .isEqualTo(
            "CONFLICT region: job %s is copying the image to south-1 already; wait until it ends,"
                    .formatted(other)
                + " or cancel it");

    cluster.work();
    assertThat(cluster.refusal(ACME, retry)).endsWith("or replaced by a later copy");
  }

  @Test
  void aRefusedRetryChangesNoTargetAtAll() {
    cluster.agents(WEST, 4, 4);
    Image image = cluster.image(0);
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", image, to(SOUTH), to(WEST))));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.NO_SPACE);
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.NO_SPACE);
    cluster.done(
        ACME,
        new DeleteImage(
            Optional.empty(),
            cluster.target(job, WEST).imageId().orElseThrow().value(),
            SnapshotRetention.DELETE));

    cluster.refusal(ACME, new Command.ControlJob(job, Optional.empty(), Action.RETRY));

    assertThat(cluster.target(job, SOUTH).round()).isEqualTo(1);
    assertThat(cluster.job(job).state()).isEqualTo(JobState.FAILED);
  }

  @Test
  void aRetryIsRefusedWhenTheSourceIsGone() {
    TargetCopy target = failed();
    Image source =
        cluster
            .state
            .find(Image.class, Image.KIND + cluster.job(target.jobId()).sourceImage().orElseThrow())
            .orElseThrow();
    cluster.done(
        ACME,
        new DeleteImage(Optional.empty(), source.imageId().value(), SnapshotRetention.DELETE));

    assertThat(
            cluster.refusal(
                ACME, new Command.ControlJob(target.jobId(), Optional.empty(), Action.RETRY)))
        .contains("no longer exists");
  }

  @Test
  void aJobOfWhichOneTargetFailedSucceededPartially() {
    cluster.agents(WEST, 4, 4);
    CopyJobId job =
        cluster.accepted(
            ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH), to(WEST))));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.NO_SPACE);

    cluster.work();

    assertThat(cluster.job(job).state()).isEqualTo(JobState.PARTIALLY_SUCCEEDED);
    cluster.command(ACME, new Command.ControlJob(job, Optional.of(SOUTH), Action.RETRY));
    cluster.work();
    assertThat(cluster.job(job).state()).isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void anImportEndsOnlyWhenTheNamedSegmentsAreTheSealedOnes() {
    TargetCopy target = cluster.creatingImport(ACME, "t", Optional.empty());
    SnapshotId snapshot = target.snapshots().get(0);
    cluster.upload(target, snapshot, 1);

    assertThat(cluster.refusal(ACME, complete(target, 1, 2))).startsWith("CONFLICT disks: ");
    assertThat(cluster.refusal(ACME, complete(target))).startsWith("CONFLICT disks: ");
    assertThat(cluster.refusal(BOLD, complete(target, 1))).startsWith("NOT_FOUND jobId: ");
    assertThat(cluster.command(ACME, complete(target, 1)).refusal()).isEmpty();

    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Committing.class);
    assertThat(cluster.command(ACME, complete(target, 1)).refusal()).isEmpty();
  }

  @Test
  void anImportWithoutUploadsForADayFails() {
    TargetCopy target = cluster.creatingImport(ACME, "t", Optional.empty());
    cluster.pass(Duration.ofHours(23));
    cluster.upload(target, target.snapshots().get(0), 1);
    cluster.pass(Duration.ofHours(23));
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Creating.class);

    cluster.pass(Duration.ofHours(2));

    assertThat(cluster.again(target).state())
        .isInstanceOfSatisfying(
            TargetState.CreateFailed.class,
            failed -> {
              assertThat(failed.code()).isEqualTo(FailureCode.UPLOAD_ABANDONED);
              assertThat(failed.reason()).isEqualTo("nothing was uploaded for 24 hours");
            });
  }

  @Test
  void aFailedImportIsNotRetried() {
    CopyJobId job =
        cluster.accepted(
            ACME, submitImport(cluster.importRequest("t", Optional.empty(), Optional.empty())));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.NO_SPACE);

    assertThat(cluster.refusal(ACME, new Command.ControlJob(job, Optional.empty(), Action.RETRY)))
        .contains("import the image again");
  }

  @Test
  void aKeyThatIsDisabledFailsItsUsersAtOnceAndForGood() {
    KeyId key = cluster.key(ACME, SOUTH);
    TargetCopy target =
        cluster.creating(
            copy("t", cluster.image(0), to(SOUTH, Optional.of(true), Optional.of(key.value()))),
            ACME);
    cluster.accepted(ACME, new Command.ChangeKey(key.value(), KeyAction.DISABLE, Optional.empty()));
    TaskMessage.ChangeKey disable = cluster.take(TaskMessage.ChangeKey.class);

    cluster.perform(disable);

    assertThat(cluster.again(target).state())
        .isInstanceOfSatisfying(
            TargetState.CreateFailed.class,
            failed -> assertThat(failed.code()).isEqualTo(FailureCode.KEY_DISABLED));
    cluster.accepted(ACME, new Command.ChangeKey(key.value(), KeyAction.ENABLE, Optional.empty()));
    cluster.perform(cluster.take(TaskMessage.ChangeKey.class));
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.CreateFailed.class);
    // An old report that arrives again changes nothing.
    cluster.report(cluster.keyChanged(disable.head(), key, ACME, KeyState.DISABLED));
    assertThat(cluster.key(key).orElseThrow().description().state()).isEqualTo(KeyState.ENABLED);
  }

  @Test
  void aKeyTakesOneChangeAtATime() {
    String key = cluster.key(ACME, SOUTH).value();
    cluster.accepted(ACME, new Command.ChangeKey(key, KeyAction.DISABLE, Optional.empty()));

    assertThat(
            cluster.refusal(ACME, new Command.ChangeKey(key, KeyAction.ENABLE, Optional.empty())))
        .startsWith("CONFLICT keyId: ");
  }

  @Test
  void whatIsBeingCopiedIsNotDeleted() {
    Image image = cluster.image(0);
    TargetCopy target = cluster.creating(copy("t", image, to(SOUTH)), ACME);
    SnapshotId snapshot = image.snapshots().get(0);

    assertThat(
            cluster.refusal(
                ACME,
                new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.KEEP)))
        .contains("is still being copied");
    assertThat(cluster.refusal(ACME, new DeleteSnapshot(snapshot.value()))).contains("uses it");
    assertThat(
            cluster.refusal(
                ACME,
                new DeleteImage(
                    Optional.empty(),
                    target.imageId().orElseThrow().value(),
                    SnapshotRetention.DELETE)))
        .contains("still being copied");
    cluster.work();
    cluster.done(
        ACME, new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.KEEP));
    cluster.done(ACME, new DeleteSnapshot(snapshot.value()));
  }
}
