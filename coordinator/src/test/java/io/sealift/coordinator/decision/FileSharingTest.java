package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.protocol.message.FileSharing.AFTER_CHECK;
import static io.sealift.protocol.message.FileSharing.AT_ONCE;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestCommands;
import io.sealift.coordinator.policy.copy.SharedFiles;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.AttemptId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.message.FileSharing;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which versions may share files, when they are checked first, and what damage to one sets off. */
@Tag("gate")
final class FileSharingTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final TestDamage world = new TestDamage(cluster);

  @BeforeEach
  void shareFiles() {
    cluster.sharesFiles = true;
  }

  private Image imported() {
    web.pass(Duration.ofSeconds(1));
    return web.imported();
  }

  private void replicated() {
    imported();
    web.set(TestRule.to(SOUTH));
  }

  private Snapshot disk(int version, RegionId region) {
    return cluster.state.snapshot(web.image(version, region).snapshots().getFirst()).orElseThrow();
  }

  private TargetCopy started() {
    return web.uploaded(ACME, web.request("web", empty(), empty(), empty()));
  }

  private Optional<FileSharing> sharingOf(TargetCopy target) {
    Snapshot snapshot = cluster.snapshot(target);
    return new SharedFiles(cluster.state).sharing(snapshot, snapshot.base());
  }

  private void scrubOff(RegionId region) {
    Scrub off = Scrub.of(cluster.state, region).withEverySeconds(0);
    cluster.state.apply(off.key(), off);
  }

  @Test
  void aCopyLinksFirstAndItsLinkedSegmentsGetNoTask() {
    replicated();
    web.slow.add(SOUTH);
    TargetCopy upload = started();
    cluster.upload(upload, upload.snapshots().getFirst(), 1);
    cluster.done(ACME, TestCommands.complete(upload, 0, 1));
    web.work();
    cluster.endsLinksAtOnce = false;

    TaskMessage.PrepareTarget prepare = cluster.take(TaskMessage.PrepareTarget.class);
    cluster.perform(prepare);
    TaskMessage.LinkSegments link = cluster.take(TaskMessage.LinkSegments.class);
    web.work();

    assertThat(prepare.spaceBytes()).as("the later task knows what differs").isZero();
    assertThat(link.disks())
        .singleElement()
        .satisfies(disk -> assertThat(disk.sharing()).contains(AT_ONCE));
    assertThat(cluster.all(TaskMessage.CopySegment.class)).isEmpty();

    AttemptId attempt = cluster.attempt();
    cluster.report(
        new ReportMessage.SegmentsLinked(
            link.head(),
            attempt,
            TestStores.AGENT,
            link.disks().getFirst().snapshot().snapshotId(),
            List.of(cluster.receipt(0, attempt, 1))));
    cluster.perform(link);

    assertThat(cluster.all(TaskMessage.CopySegment.class))
        .extracting(TaskMessage.CopySegment::segment)
        .containsExactly(1);
  }

  @Test
  void aFirstCopyHasNoLinkTaskAndNeedsItsWholeSize() {
    imported();
    web.slow.add(SOUTH);
    web.set(TestRule.to(SOUTH));
    cluster.endsLinksAtOnce = false;

    TaskMessage.PrepareTarget prepare = cluster.take(TaskMessage.PrepareTarget.class);
    cluster.perform(prepare);

    assertThat(prepare.spaceBytes()).isPositive();
    assertThat(cluster.tasks).singleElement().isInstanceOf(TaskMessage.CopySegment.class);
  }

  @Test
  void anImportLinksAtOnceIfAnotherRegionHasTheOlderVersion() {
    replicated();

    assertThat(sharingOf(started())).contains(AT_ONCE);
  }

  @Test
  void anImportChecksFirstIfItHasTheOnlyGoodBytes() {
    imported();

    assertThat(sharingOf(started())).contains(AFTER_CHECK);
  }

  @Test
  void aNewVersionOfTheKeySharesNothing() {
    replicated();
    cluster.keyVersion = 2;

    assertThat(sharingOf(started())).isEmpty();
  }

  @Test
  void aVersionUnderVaultSharesOnlyWithVersionsUnderVault() {
    replicated();
    cluster.wrappedBlob = "dmF1bHQ6djE6AAAA";

    Snapshot first = cluster.state.snapshot(imported().snapshots().getFirst()).orElseThrow();

    assertThat(
            new SharedFiles(cluster.state)
                .sharing(first, Optional.of(disk(1, first.region()).snapshotId())))
        .isEmpty();
    assertThat(sharingOf(started())).isPresent();
  }

  @Test
  void anotherNameSharesNothing() {
    replicated();
    Snapshot other =
        cluster.snapshot(web.uploaded(ACME, web.request("db", empty(), empty(), empty())));

    assertThat(
            new SharedFiles(cluster.state).sharing(other, Optional.of(disk(1, NORTH).snapshotId())))
        .isEmpty();
  }

  @Test
  void filesThatWeeklyVersionsPassOnAreCheckedAfterThirtyDaysWithoutAScrub() {
    scrubOff(NORTH);
    replicated();
    List<FileSharing> weeks = new ArrayList<>();

    for (int week = 1; week <= 6; week++) {
      web.pass(Duration.ofDays(7));
      TargetCopy upload = started();
      weeks.add(sharingOf(upload).orElseThrow());
      web.completed(upload);
    }

    assertThat(weeks).containsExactly(AT_ONCE, AT_ONCE, AT_ONCE, AT_ONCE, AFTER_CHECK, AT_ONCE);
  }

  @Test
  void theScrubIsDueByTheAgeOfTheFilesAndNotOfTheVersions() {
    replicated();
    Instant written = disk(1, NORTH).createdAt();
    web.pass(Duration.ofDays(20));
    imported();

    web.run(TestName.delete("web:1", empty(), false));

    assertThat(cluster.state.health().dueAt(Scrub.of(cluster.state, NORTH)))
        .contains(written.plus(Duration.ofDays(30)));
  }

  @Test
  void aScrubTellsTheAgentWhichVersionItHasJustChecked() {
    imported();
    imported();
    web.slow.add(NORTH);

    web.pass(Duration.ofDays(31));

    assertThat(cluster.take(TaskMessage.VerifySnapshots.class).snapshots())
        .extracting(SnapshotVerificationRange::checkedBefore)
        .containsExactly(empty(), Optional.of(disk(1, NORTH).snapshotId()));
  }

  @Test
  void damageHasTheOtherVersionsOfTheRegionChecked() {
    replicated();
    imported();
    imported();

    world.damage(web.image(2, NORTH));

    assertThat(cluster.take(TaskMessage.VerifySnapshots.class).snapshots())
        .extracting(SnapshotVerificationRange::snapshotId)
        .containsExactly(disk(1, NORTH).snapshotId(), disk(3, NORTH).snapshotId());
  }

  @Test
  void anImportChecksFirstWhileAnyVersionIsDamaged() {
    imported();
    imported();
    web.copied("web:2", FakeRegions.to(SOUTH));
    world.damage(web.image(1, NORTH));
    web.work();

    assertThat(sharingOf(started())).contains(AFTER_CHECK);
  }

  @Test
  void aVersionThatWasBeingLinkedWhenDamageWasFoundIsCheckedAtItsEnd() {
    replicated();
    TargetCopy upload = started();
    world.damage(web.image(1, NORTH));
    web.work();
    assertThat(web.image(1, NORTH).status())
        .as("repaired meanwhile")
        .isEqualTo(ImageStatus.AVAILABLE);

    web.stores.complete(upload);
    cluster.all(TaskMessage.CommitTarget.class).toList().forEach(web.stores::perform);

    assertThat(
            cluster
                .all(TaskMessage.VerifySnapshots.class)
                .flatMap(task -> task.snapshots().stream()))
        .extracting(SnapshotVerificationRange::snapshotId)
        .contains(upload.snapshots().getFirst());
  }

  @Test
  void aVersionWithoutAnotherCopyIsRepairedFromItsRepairedRelative() {
    imported();
    web.copied("web:1", FakeRegions.to(SOUTH));
    imported();
    Snapshot second = disk(2, NORTH);
    web.pass(Duration.ofSeconds(1));
    world.damage(web.image(1, NORTH));
    world.answer(cluster.take(TaskMessage.VerifySnapshots.class), true);
    assertThat(web.image(2, NORTH).status()).isEqualTo(ImageStatus.DAMAGED);

    web.work();
    web.pass(Duration.ofSeconds(10));

    assertThat(web.availableIn(NORTH)).containsExactly(1, 2);
    assertThat(disk(2, NORTH).base()).contains(disk(1, NORTH).snapshotId());
    assertThat(web.jobs())
        .filteredOn(job -> job.kind() == JobKind.REPAIR)
        .extracting(job -> job.sourceSnapshots().getFirst())
        .containsExactly(disk(1, SOUTH).snapshotId(), second.snapshotId());
  }
}
