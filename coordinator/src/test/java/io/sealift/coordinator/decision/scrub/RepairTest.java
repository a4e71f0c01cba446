package io.sealift.coordinator.decision.scrub;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestDamage;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.lifecycle.SnapshotHealthUpdater;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.FileSharing;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.PrepareTarget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a repair starts, where it reads from, and what it leaves behind. */
class RepairTest {
  private final FakeRegions cluster = new FakeRegions();
  private final TestDamage world = new TestDamage(cluster);
  private final Image image = cluster.image(0, 1);
  private final SnapshotId disk = image.snapshots().get(0);

  private void put(Entity entity) {
    cluster.state.apply(entity.key(), entity);
  }

  private Command repair(Optional<RegionId> from) {
    return new SnapshotRepairCommand.RepairImage(image.imageId(), from.map(RegionId::value));
  }

  /** Returns the first task of the repair that starts by itself. */
  private PrepareTarget started() {
    world.agents();
    return cluster.take(PrepareTarget.class);
  }

  private void assertNoRepairWithin(Duration time) {
    world.pass(time);
    assertThat(cluster.all(PrepareTarget.class)).isEmpty();
  }

  private static RegionId source(PrepareTarget task) {
    return task.snapshots().get(0).source().orElseThrow().region();
  }

  private void assertRepaired() {
    world.agents();
    cluster.work();
    Image repaired = world.now(image);
    assertThat(repaired)
        .isEqualTo(image.withStatus(ImageStatus.AVAILABLE).withSnapshots(repaired.snapshots()));
    assertThat(cluster.state.snapshot(disk)).isEmpty();
    assertThat(cluster.state.all(Repair.class, Repair.KIND)).isEmpty();
  }

  @Test
  void aDamagedSnapshotIsSwappedInAllItsImagesAndDeletedOnlyThen() {
    Image twin = TestImages.twin(cluster, image);
    put(SnapshotAttributes.of(cluster.state, disk).withTags(Map.of("a", "b")));
    Snapshot old = cluster.state.snapshot(disk).orElseThrow();
    world.copy(image, SOUTH);
    world.damage(image);

    cluster.perform(started());
    for (var segment : cluster.all(TaskMessage.CopySegment.class).toList()) {
      assertThat(segment.base()).contains(disk);
      assertThat(segment.sharing()).contains(FileSharing.AFTER_CHECK);
      cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    }
    assertThat(cluster.state.find(PendingSnapshotDeletion.key(disk))).isEmpty();
    cluster.perform(cluster.take(TaskMessage.CommitTarget.class));

    assertThat(cluster.last.events())
        .extracting(JobEventMessage::type)
        .contains("io.sealift.snapshot.repaired");
    assertThat(cluster.state.find(PendingSnapshotDeletion.key(disk))).isPresent();
    assertRepaired();
    assertThat(world.now(twin).snapshots()).isEqualTo(world.now(image).snapshots());
    Snapshot made = cluster.state.snapshot(world.now(image).snapshots().get(0)).orElseThrow();
    assertThat(SnapshotAttributes.of(cluster.state, made.snapshotId()).tags()).containsKey("a");
    assertThat(made)
        .usingRecursiveComparison()
        .comparingOnlyFields("name", "keyReference", "digest", "compressed", "source")
        .isEqualTo(old);
  }

  @Test
  void withoutAHealthyCopyNothingIsDeletedUntilOneBecomesUsable() {
    KeyId key = cluster.key(ACME, SOUTH);
    world.agents();
    cluster.accepted(
        ACME,
        new Command.SubmitCopy(
            FakeRegions.copy(
                "t", image, FakeRegions.to(SOUTH, Optional.of(true), Optional.of(key.value())))));
    cluster.work();
    changeKey(key, TaskMessage.KeyAction.DISABLE);
    world.damage(image);

    assertNoRepairWithin(Duration.ofDays(2));
    assertThat(cluster.tasks).isEmpty();
    assertThat(cluster.refusal(ACME, repair(Optional.empty())))
        .contains("no region has a healthy copy");

    changeKey(key, TaskMessage.KeyAction.ENABLE);
    assertRepaired();
  }

  private void changeKey(KeyId key, TaskMessage.KeyAction action) {
    cluster.accepted(ACME, new Command.ChangeKey(key.value(), action, Optional.empty()));
    cluster.perform(cluster.take(TaskMessage.ChangeKey.class));
  }

  @Test
  void aCopyOfADeletedCopyRepairsAnAccountWithoutAccessKeys() {
    Image middle = world.copy(image, SOUTH);
    world.copy(middle, WEST);
    delete(middle);
    put(new Account(ACME, AccountRole.OPERATOR, List.of(), cluster.now));

    world.damage(image);

    assertRepaired();
  }

  private void delete(Image unwanted) {
    cluster.done(
        ACME,
        new CatalogCommand.DeleteImage(
            Optional.empty(), unwanted.imageId().value(), CatalogCommand.SnapshotRetention.DELETE));
  }

  @Test
  void theCopyOfAnotherAccountIsNoSource() {
    put(
        new Account(
            BOLD,
            AccountRole.OPERATOR,
            List.of(new Account.StoredAccessKey("k", "sealed", true)),
            cluster.now));
    cluster.done(
        ACME,
        new CatalogCommand.ShareImage(
            NORTH.value(), image.imageId().value(), List.of(BOLD.value()), List.of()));
    world.agents();
    CopyJobId job =
        cluster.accepted(
            BOLD, new Command.SubmitCopy(FakeRegions.copy("t", image, FakeRegions.to(NORTH))));
    cluster.work();
    assertThat(cluster.job(job).state()).isEqualTo(JobState.SUCCEEDED);

    world.damage(image);

    assertNoRepairWithin(Duration.ofMinutes(1));
  }

  @Test
  void afterAFailureAnotherSourceIsTriedAtOnceAndTheSameOneAfterAPause() {
    world.copy(image, SOUTH);
    world.copy(image, WEST);
    world.damage(image);
    PrepareTarget first = started();

    cluster.fail(first, FailureCode.NO_SPACE);
    PrepareTarget second = started();
    assertThat(source(second)).isNotEqualTo(source(first));
    cluster.fail(second, FailureCode.NO_SPACE);

    assertNoRepairWithin(Duration.ofSeconds(119));
    assertThat(world.now(image)).isEqualTo(image.withStatus(ImageStatus.DAMAGED));
    assertThat(cluster.control(first.head().jobId(), Command.Action.RETRY).refusal()).isPresent();
    world.pass(Duration.ofSeconds(1));
    assertThat(source(started())).isEqualTo(source(first));
  }

  @Test
  void theReasonOfAFailedRepairIsKnownUntilTheNextTry() {
    world.copy(image, SOUTH);
    world.damage(image);
    PrepareTarget task = started();
    Snapshot damaged = cluster.state.snapshot(disk).orElseThrow();

    cluster.fail(task, FailureCode.NO_SPACE);
    assertThat(Repair.failure(cluster.state, damaged))
        .get()
        .asString()
        .startsWith("job %s could not repair it: ".formatted(task.head().jobId()));

    cluster.control(task.head().jobId(), Command.Action.RETRY);
    assertThat(Repair.failure(cluster.state, damaged)).isEmpty();
  }

  @Test
  void twoDamagedCopiesRepairEachOther() {
    Image copy = world.copy(image, SOUTH);
    for (Image each : List.of(image, copy)) {
      Snapshot damaged = cluster.state.snapshot(each.snapshots().get(0)).orElseThrow();
      new SnapshotHealthUpdater(cluster.context(new BatchChanges(cluster.state, cluster.now)))
          .markDamaged(damaged, "a flipped bit");
    }

    world.agents();
    cluster.work();

    assertRepaired();
    assertThat(world.now(copy).status()).isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void aUserRetriesAFailedRepair() {
    world.copy(image, SOUTH);
    world.damage(image);
    PrepareTarget task = started();
    cluster.fail(task, FailureCode.NO_SPACE);

    cluster.control(task.head().jobId(), Command.Action.RETRY);

    assertRepaired();
  }

  @Test
  void aCancelledRepairLeavesTheImageAndWaitsADay() {
    world.copy(image, SOUTH);
    world.damage(image);

    cluster.control(started().head().jobId(), Command.Action.CANCEL);

    assertNoRepairWithin(Duration.ofHours(23));
    assertThat(world.now(image)).isEqualTo(image.withStatus(ImageStatus.DAMAGED));
    world.pass(Duration.ofHours(1));
    assertRepaired();
  }

  @Test
  void deletingTheImageCancelsItsRepair() {
    world.copy(image, SOUTH);
    world.damage(image);
    CopyJobId job = started().head().jobId();

    delete(image);

    assertThat(cluster.job(job).state()).isEqualTo(JobState.CANCELLED);
    assertThat(cluster.state.snapshots().in(NORTH)).isEmpty();
    assertThat(cluster.state.all(Repair.class, Repair.KIND)).isEmpty();
  }

  @Test
  void aUserJoinsTheRunningRepairOrChoosesAnotherRegion() {
    world.copy(image, SOUTH);
    world.copy(image, WEST);
    assertThat(cluster.refusal(ACME, repair(Optional.empty())))
        .contains("neither damaged nor lost");
    world.damage(image);
    PrepareTarget running = started();
    assertThat(cluster.accepted(ACME, repair(Optional.empty()))).isEqualTo(running.head().jobId());

    CopyJobId other = cluster.accepted(ACME, repair(Optional.of(WEST)));

    assertThat(cluster.job(running.head().jobId()).state()).isEqualTo(JobState.CANCELLED);
    assertThat(cluster.job(other).sourceRegion()).contains(WEST);
    assertRepaired();
  }

  @Test
  void aLostImageIsRepairedOnlyOnRequest() {
    world.copy(image, SOUTH);
    new SnapshotHealthUpdater(cluster.context(new BatchChanges(cluster.state, cluster.now)))
        .markLost(cluster.state.snapshot(disk).orElseThrow());
    assertNoRepairWithin(Duration.ofMinutes(1));

    cluster.accepted(ACME, repair(Optional.empty()));

    assertRepaired();
  }

  @Test
  void aCopyOfTheDamagedSnapshotGoesOnAfterTheSwap() {
    world.copy(image, SOUTH);
    TargetCopy copy = cluster.creating(FakeRegions.copy("t", image, FakeRegions.to(WEST)), ACME);
    cluster.tasks.clear();
    world.damage(image);

    assertRepaired();

    assertThat(cluster.job(copy.jobId()).state()).isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void aCopyThatHasFailedBeforeTheRepairCanBeRetriedAfterIt() {
    world.copy(image, SOUTH);
    TargetCopy copy = cluster.creating(FakeRegions.copy("t", image, FakeRegions.to(WEST)), ACME);
    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.NO_SPACE);
    cluster.tasks.clear();
    world.damage(image);
    assertRepaired();

    cluster.control(copy.jobId(), Command.Action.RETRY);
    cluster.work();

    assertThat(cluster.job(copy.jobId()).state()).isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void aQuotaDoesNotBlockARepair() {
    world.copy(image, SOUTH);
    long before = cluster.state.usage().storedBytes(ACME, image.region());
    put(new Quota(ACME, image.region(), 0));
    world.damage(image);
    assertRepaired();
    assertThat(cluster.state.usage().storedBytes(ACME, image.region())).isEqualTo(before);
  }

  @Test
  void aVerificationThatWaitedForARepairReadsTheNewSnapshot() {
    world.copy(image, SOUTH);
    Image other = cluster.image(0);
    world.damage(image);
    cluster.agents(NORTH, 2, 2);
    cluster.accepted(ACME, new Command.VerifyImage(other.imageId()));
    TaskMessage slow = cluster.take(TaskMessage.VerifySnapshots.class);
    CopyJobId waiting = cluster.accepted(ACME, new Command.VerifyImage(image.imageId()));
    cluster.work();
    assertThat(world.now(image).snapshots()).doesNotContain(disk);
    assertThat(cluster.operation(waiting).state()).isEqualTo(OperationState.RUNNING);

    cluster.perform(slow);
    cluster.work();

    assertThat(cluster.operation(waiting).state()).isEqualTo(OperationState.SUCCEEDED);
  }
}
