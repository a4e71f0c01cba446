package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.RosStackCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After the restore of an older backup, the stores are the truth. */
class RestoreTest {

  private final FakeRegions cluster = new FakeRegions();
  private final TestStores stores = new TestStores(cluster);

  @BeforeEach
  void start() {
    cluster.drawn = 500;
    for (AccountId id : List.of(ACME, BOLD)) {
      Account account =
          new Account(
              id,
              AccountRole.OPERATOR,
              List.of(new Account.StoredAccessKey("ak-" + id, "sealed", true)),
              cluster.now);
      cluster.state.apply(account.key(), account);
    }
    agents(NORTH, SOUTH, WEST);
  }

  private void agents(RegionId... regions) {
    List.of(regions).forEach(region -> cluster.agents(region, 4, 4));
  }

  private void restoreAndCompare() {
    stores.restore();
    agents(NORTH, SOUTH, WEST);
    stores.work();
  }

  private TargetCopy copying(Image image, CopyTargetRequest target) {
    CopyJobId job =
        cluster.accepted(
            image.account(), new Command.SubmitCopy(copy("t-" + cluster.next(), image, target)));
    stores.perform(cluster.take(TaskMessage.PrepareTarget.class));
    return cluster.target(job, new RegionId(target.region()));
  }

  private void delete(Image image) {
    cluster.done(
        image.account(),
        new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.DELETE));
    stores.work();
  }

  private ImageStatus status(Image image) {
    return cluster.state.image(image.imageId()).orElseThrow().status();
  }

  @Test
  void aCopyThatWasFinishedAfterTheBackupIsAvailableAlsoWithoutItsSource() {
    Image source = stores.imported(ACME);
    TargetCopy target = copying(source, to(SOUTH));
    stores.backUp();
    stores.work();
    Image moved = cluster.image(target);
    delete(source);

    restoreAndCompare();

    assertThat(cluster.image(target)).isEqualTo(moved);
    assertThat(cluster.job(target.jobId()).state()).isEqualTo(JobState.SUCCEEDED);
    assertThat(stores.has(moved)).isTrue();
    assertThat(status(source)).isEqualTo(ImageStatus.LOST);
  }

  @Test
  void anImportThatWasFinishedAfterTheBackupIsAvailable() {
    TargetCopy upload = stores.uploaded(ACME);
    stores.backUp();
    stores.complete(upload);
    stores.work();

    restoreAndCompare();

    assertThat(cluster.image(upload).status()).isEqualTo(ImageStatus.AVAILABLE);
    assertThat(cluster.state.byPrefix(SealedSegment.KIND)).isEmpty();
  }

  @Test
  void imagesAndAccountsThatWereMadeAfterTheBackupComeBack() {
    stores.backUp();
    Image image = stores.imported(new AccountId("late"));

    restoreAndCompare();

    assertThat(cluster.state.image(image.imageId())).contains(image);
    assertThat(cluster.state.account("late")).isPresent();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -400})
  void anImageThatWasRepairedAfterTheBackupHasItsNewDiskInAnyOrderOfIds(int jump) {
    Image image = stores.imported(ACME);
    copying(image, to(SOUTH));
    stores.work();
    stores.backUp();
    cluster.drawn += jump;
    Image repaired = stores.repaired(image);

    restoreAndCompare();

    assertThat(cluster.state.image(image.imageId())).contains(repaired);
    assertThat(cluster.state.snapshot(image.snapshots().get(0))).isEmpty();
    Operation comparison =
        cluster.operation(Restore.of(cluster.state).orElseThrow().comparisonOperationId(NORTH));
    assertThat(((Operation.Rebuild) comparison.kind()).tally().lines())
        .containsExactly(image.describe() + " has a repaired disk");
    assertThat(comparison.result().orElseThrow()).contains(" 0 lost");
  }

  @Test
  void aRepairThatRanDuringTheBackupLosesNothing() {
    Image image = stores.imported(ACME);
    copying(image, to(SOUTH));
    stores.work();
    stores.repair(image);
    stores.backUp();
    stores.work();

    restoreAndCompare();

    assertThat(status(image)).isEqualTo(ImageStatus.AVAILABLE);
    Operation comparison =
        cluster.operation(Restore.of(cluster.state).orElseThrow().comparisonOperationId(NORTH));
    assertThat(((Operation.Rebuild) comparison.kind()).tally().lines())
        .noneMatch(line -> line.contains("is lost"));
    assertThat(comparison.result().orElseThrow()).contains(" 0 lost");
  }

  @Test
  void agentsHearThatAnImageWhichWasDeletedAfterTheBackupMayBeReadAgain() {
    Image image = stores.imported(ACME);
    stores.backUp();
    cluster.done(
        ACME, new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.KEEP));
    stores.restore();
    agents(NORTH);

    stores
        .reports(cluster.take(TaskMessage.ReadManifests.class))
        .subList(0, 2)
        .forEach(cluster::report);

    assertThat(cluster.last.rights())
        .containsEntry(AccessRight.image(image.imageId()), BatchChanges.RightStatus.RESTORED);
  }

  @Test
  void agentsAcceptTheTicketsOfAnImportThatTheRestoreHasReopened() {
    TargetCopy upload = stores.uploaded(ACME);
    AccessRight right = AccessRight.image(cluster.image(upload).imageId());
    stores.backUp();
    cluster.accepted(
        ACME, new Command.ControlJob(upload.jobId(), Optional.empty(), Command.Action.CANCEL));
    assertThat(cluster.last.rights()).containsEntry(right, BatchChanges.RightStatus.WITHDRAWN);
    stores.restore();
    agents(NORTH);

    stores.reports(cluster.take(TaskMessage.ReadManifests.class)).forEach(cluster::report);

    assertThat(cluster.last.rights()).containsEntry(right, BatchChanges.RightStatus.RESTORED);
  }

  @Test
  void aCopyComesBackThatAnOlderJournalWithoutAMarkHasGivenUp() {
    Image source = stores.imported(ACME);
    CopyJobId job = cluster.accepted(ACME, new Command.SubmitCopy(copy("t", source, to(SOUTH))));
    stores.perform(cluster.take(TaskMessage.PrepareTarget.class));
    TaskMessage segment = cluster.all(TaskMessage.CopySegment.class).findFirst().orElseThrow();
    Map<String, Entity> older = cluster.state.entities();
    stores.work();
    Image finished = cluster.image(cluster.target(job, SOUTH));
    stores.replaceJournal(older);
    agents(NORTH, SOUTH, WEST);
    cluster.fail(segment, FailureCode.SOURCE_GONE);
    stores.work();

    Account root = TestAccounts.account(new AccountId("root"), AccountRole.ADMINISTRATOR);
    cluster.state.apply(root.key(), root);
    cluster.accepted(
        new AccountId("root"),
        new Command.RebuildRegion(SOUTH.value(), Operation.Effect.ADD, List.of()));
    stores.work();

    assertThat(cluster.state.image(finished.imageId())).contains(finished);
  }

  @Test
  void aRegionIsScrubbedAfterItsComparison() {
    stores.imported(ACME);
    stores.backUp();
    stores.restore();
    agents(NORTH);

    stores.perform(cluster.take(TaskMessage.ReadManifests.class));

    assertThat(cluster.take(TaskMessage.VerifySnapshots.class).snapshots()).hasSize(2);
  }

  @Test
  void aStackDoesNotTimeOutBeforeItsRegionsAreCompared() {
    CopyRequest request = copy("t-stack", stores.imported(ACME), to(SOUTH));
    cluster.done(
        ACME,
        new RosStackCommand.CreateStack(
            new RosStackCommand.StackRequest(
                "everywhere",
                request,
                Map.of(),
                Optional.empty(),
                Optional.of(10),
                RosStackCommand.OnFailure.ROLL_BACK,
                Map.of(),
                Optional.empty())));
    CopyJobId job = cluster.state.openWork().openTargets().iterator().next().jobId();
    stores.backUp();
    stores.work();
    stores.restore();

    cluster.pass(Duration.ofHours(1));
    agents(SOUTH);
    stores.work();

    assertThat(cluster.job(job).state()).isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void anUnfinishedCopyResumesWhenItsRegionIsCompared() {
    TargetCopy target = copying(stores.imported(ACME), to(SOUTH));
    stores.backUp();
    stores.restore();
    agents(SOUTH);
    TaskMessage comparison = cluster.take(TaskMessage.ReadManifests.class);
    assertThat(cluster.tasks).isEmpty();

    stores.perform(comparison);
    stores.work();

    assertThat(cluster.image(target).status()).isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void cancellingAJobOfTheBackupDoesNotDeleteItsFinishedImage() {
    TargetCopy target = copying(stores.imported(ACME), to(SOUTH));
    stores.backUp();
    stores.work();
    Image finished = cluster.image(target);
    stores.restore();

    cluster.control(target.jobId(), Command.Action.CANCEL);
    agents(SOUTH);
    stores.work();

    assertThat(stores.has(finished)).isTrue();
    assertThat(status(finished)).isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void aCopyThatWasCancelledAfterTheBackupFails() {
    TargetCopy target = copying(stores.imported(ACME), to(SOUTH));
    stores.backUp();
    cluster.control(target.jobId(), Command.Action.CANCEL);
    stores.work();

    restoreAndCompare();

    assertThat(cluster.again(target).state())
        .isInstanceOfSatisfying(
            TargetState.CreateFailed.class,
            failed ->
                assertThat(failed.reason())
                    .isEqualTo("its files are gone; it may have been cancelled after the backup"));
  }

  @Test
  void anImageThatARetryMadeAfterTheBackupComesBackAndIsNotRetriedAgain() {
    TargetCopy target = copying(stores.imported(ACME), to(SOUTH));
    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.NO_SPACE);
    stores.backUp();
    cluster.tasks.removeIf(TaskMessage.CopySegment.class::isInstance);
    cluster.control(target.jobId(), Command.Action.RETRY);
    stores.work();
    Image retried = cluster.image(target);

    restoreAndCompare();

    assertThat(cluster.image(target)).isEqualTo(retried);
    assertThat(cluster.control(target.jobId(), Command.Action.RETRY).refusal()).isPresent();
  }

  @Test
  void aFinishedCopyUnderADisabledKeyKeepsItsFilesAndComesBackWithTheKey() {
    KeyId key = cluster.key(ACME, SOUTH);
    TargetCopy target =
        copying(stores.imported(ACME), to(SOUTH, Optional.of(true), Optional.of(key.value())));
    stores.backUp();
    stores.work();
    Image finished = cluster.image(target);
    finished
        .snapshots()
        .forEach(id ->
            stores.problems.put(
                id,
                new ManifestProblem(
                    id,
                    FailureCode.KEY_DISABLED,
                    new UntrustedText("the key is disabled"),
                    Optional.of(key),
                    Optional.empty())));
    stores.restore();
    cluster.done(
        ACME, new Command.ChangeKey(key.value(), TaskMessage.KeyAction.DISABLE, Optional.empty()));
    stores.work();
    agents(SOUTH);
    stores.work();
    assertThat(status(finished)).isEqualTo(ImageStatus.CREATE_FAILED);

    stores.problems.clear();
    cluster.done(
        ACME, new Command.ChangeKey(key.value(), TaskMessage.KeyAction.ENABLE, Optional.empty()));
    stores.perform(cluster.take(TaskMessage.ChangeKey.class));
    assertThat(VersionNumbering.next(cluster.state, finished.version().nameId()).number())
        .as("numbers are skipped until the snapshots under the key have been read")
        .isGreaterThan(1_000);
    stores.work();

    assertThat(cluster.image(target)).isEqualTo(finished);
  }

  @Test
  void aComparisonThatFailedStartsAgain() {
    stores.backUp();
    stores.restore();
    agents(NORTH);
    cluster.fail(cluster.take(TaskMessage.ReadManifests.class), FailureCode.UNSUPPORTED);

    cluster.listen(Duration.ofSeconds(32), NORTH, 4, 4);
    stores.work();

    assertThat(Restore.awaitsComparison(cluster.state, NORTH)).isFalse();
  }
}
