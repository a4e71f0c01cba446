package io.sealift.coordinator.decision.scrub;

import static io.sealift.coordinator.TestCommands.complete;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestDamage;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.policy.imports.ImportVersionMatcher;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportRequestBuilder;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.CopySegment;
import io.sealift.protocol.message.TaskMessage.PrepareTarget;
import io.sealift.protocol.message.TaskMessage.VerifySnapshots;
import io.sealift.runtime.schedule.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A region sends wrong bytes, or another one says so. The image is imported into the north. */
class FaultySourceTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final TestDamage world = new TestDamage(cluster);
  private final Image image = cluster.image(0, 1);
  private final SnapshotId disk = image.snapshots().get(0);

  private TargetCopy copying(Image source, RegionId region, AccountId account) {
    world.agents();
    return cluster.creating(FakeRegions.copy("t" + cluster.next(), source, to(region)), account);
  }

  /** Fails the next segment. The others stay with their agent, which never reports them. */
  private void mismatch(FailureCode code) {
    CopySegment task = cluster.take(CopySegment.class);
    cluster.tasks.removeIf(CopySegment.class::isInstance);
    cluster.fail(task, code);
  }

  private List<String> reports() {
    return cluster.state.all(DigestMismatch.class, DigestMismatch.KIND).stream()
        .map(report -> report.snapshotId() + " " + report.reporter().name())
        .toList();
  }

  private void assertCameFrom(TargetCopy target, RegionId region) {
    cluster.work();
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Available.class);
    assertThat(cluster.snapshot(target).source().map(SourceSnapshot::region)).contains(region);
  }

  private static RegionId source(PrepareTarget task) {
    return task.snapshots().get(0).source().orElseThrow().region();
  }

  private void readerReports(String accessKey) {
    cluster.done(ACME, new SnapshotRepairCommand.ReportMismatch(disk, accessKey));
  }

  @ParameterizedTest
  @EnumSource(names = {"DIGEST_MISMATCH", "SOURCE_CORRUPT"})
  void aCopyKeepsItsSegmentsAndGoesOnFromAnotherRegion(FailureCode code) {
    world.copy(image, SOUTH);
    TargetCopy target = copying(image, WEST, ACME);
    cluster.perform(cluster.take(CopySegment.class));

    mismatch(code);

    assertThat(cluster.all(CopySegment.class).map(CopySegment::segment)).containsExactly(1);
    assertThat(cluster.all(VerifySnapshots.class).map(task -> task.head().region()))
        .containsExactly(NORTH);
    assertCameFrom(target, SOUTH);
    // The north has answered its check with "intact".
    assertThat(reports()).containsExactly(disk + " region " + WEST);
    assertThat(world.now(image)).isEqualTo(image);
  }

  @Test
  void aClaimOfAnotherImagesDigestDoesNotBringItsBytes() {
    Image forged = cluster.image(0, 1);
    Snapshot claim = cluster.state.snapshot(forged.snapshots().get(0)).orElseThrow();
    cluster.state.apply(
        claim.key(), claim.withDigest(cluster.state.snapshot(disk).orElseThrow().digest()));
    TargetCopy target = copying(forged, WEST, ACME);

    mismatch(FailureCode.DIGEST_MISMATCH);

    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.CreateFailed.class);
  }

  @Test
  void aSourceThatSendsOnlyGarbageIsLeftAfterThreeTries() {
    world.copy(image, SOUTH);
    TargetCopy target = copying(image, WEST, ACME);
    cluster.perform(cluster.take(CopySegment.class));

    for (int tries = 0; tries < 3; tries++) {
      assertThat(reports()).isEmpty();
      cluster.fail(cluster.take(CopySegment.class), FailureCode.TRANSFER_CORRUPT);
      cluster.pass(Duration.ofSeconds(10));
      world.agents();
    }

    assertCameFrom(target, SOUTH);
    assertThat(reports()).containsExactly(disk + " region " + WEST);
  }

  @Test
  void anImportReplacesAVersionWithOnlyAReportedCopy() {
    ImportRequest again =
        ImportRequestBuilder.builder()
            .requestToken("again")
            .region(NORTH.value())
            .name(image.version().nameId().name())
            .disks(
                image
                    .disks(cluster.state)
                    .map(each -> new ImportRequest.Disk(each.geometry().sizeBytes(), each.digest()))
                    .toList())
            .build();
    assertThat(
            new ImportVersionMatcher(cluster.state, ACME, again, image -> true).match().version())
        .contains(image.version());

    readerReports("ak-host");

    assertThat(
            new ImportVersionMatcher(cluster.state, ACME, again, image -> true).match().version())
        .isEmpty();
  }

  @Test
  void segmentsThatTheSourceHasLeftOutComeFromAnotherRegion() {
    Image copy = world.copy(image, SOUTH);
    Snapshot liar = cluster.state.snapshot(copy.snapshots().get(0)).orElseThrow();
    var claim = new CommittedSnapshot(liar.snapshotId(), "ab".repeat(32), "80", 100, 200);
    cluster.state.apply(liar.key(), liar.committed(claim, 0));
    TargetCopy target = copying(copy, WEST, ACME);
    cluster.perform(cluster.take(CopySegment.class));

    cluster.fail(cluster.take(TaskMessage.CommitTarget.class), FailureCode.DIGEST_MISMATCH);

    assertCameFrom(target, NORTH);
    assertThat(cluster.snapshot(target).committed().orElseThrow().segments().stream())
        .containsExactly(0, 1);
    assertThat(cluster.again(target).bytesTotal()).isEqualTo(200);
  }

  @Test
  void aCopyFailsByNameWhenEverySourceIsFaultyAndARetryThatWorksEndsTheReport() {
    Image copy = world.copy(image, SOUTH);
    TargetCopy target = copying(image, WEST, ACME);

    mismatch(FailureCode.DIGEST_MISMATCH);
    mismatch(FailureCode.DIGEST_MISMATCH);

    var failed = (TargetState.CreateFailed) cluster.again(target).state();
    assertThat(failed.code()).isEqualTo(FailureCode.DIGEST_MISMATCH);
    assertThat(failed.reason()).contains("region " + SOUTH, copy.imageId().value());
    cluster.control(target.jobId(), Command.Action.RETRY);
    assertCameFrom(cluster.again(target), NORTH);
    assertThat(reports()).containsExactly(copy.snapshots().get(0) + " region " + WEST);
  }

  @Test
  void aSiteThatNeedsAnUpgradeStaysWithItsHub() {
    world.copy(image, SOUTH);
    assertThat(web.administer(TestRegions.set(WEST, "'via':'%s'".formatted(SOUTH)))).isEmpty();
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(FakeRegions.copy("t", image, to(WEST))));
    world.agents();

    for (int tries = 0; tries < 14; tries++) {
      PrepareTarget task = cluster.take(PrepareTarget.class);
      assertThat(source(task)).isEqualTo(SOUTH);
      cluster.fail(task, FailureCode.NEEDS_UPGRADE);
      for (int waits = 0;
          waits <= Backoff.UPGRADE.maxDelay().toSeconds() / 5
              && cluster.all(PrepareTarget.class).findAny().isEmpty();
          waits++) {
        world.pass(Duration.ofSeconds(5));
      }
    }

    assertCameFrom(cluster.target(job, WEST), SOUTH);
  }

  @Test
  void aFaultyHubIsBypassed() {
    world.copy(image, SOUTH);
    assertThat(web.administer(TestRegions.set(WEST, "'via':'%s'".formatted(SOUTH)))).isEmpty();
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(FakeRegions.copy("t", image, to(WEST))));
    world.agents();
    PrepareTarget first = cluster.take(PrepareTarget.class);
    assertThat(source(first)).isEqualTo(SOUTH);

    cluster.fail(first, FailureCode.SOURCE_CORRUPT);

    assertCameFrom(cluster.target(job, WEST), NORTH);
  }

  @Test
  void aReceiverOfAShareNeverReadsTheOwnersOtherCopy() {
    world.copy(image, SOUTH);
    web.share(image, true);
    TargetCopy target = copying(image, NORTH, BOLD);

    mismatch(FailureCode.DIGEST_MISMATCH);

    assertThat(cluster.job(target.jobId()).state()).isEqualTo(JobState.FAILED);
  }

  @Test
  void aRepairGoesOnFromAnotherRegionAndTheNextOneAvoidsTheFaultySource() {
    world.copy(image, SOUTH);
    world.copy(image, WEST);
    world.damage(image);
    world.agents();
    PrepareTarget first = cluster.take(PrepareTarget.class);
    assertThat(source(first)).isEqualTo(SOUTH);
    cluster.perform(first);

    mismatch(FailureCode.DIGEST_MISMATCH);
    cluster.work();

    assertThat(world.now(image).status()).isEqualTo(ImageStatus.AVAILABLE);
    world.damage(image);
    world.agents();
    assertThat(source(cluster.take(PrepareTarget.class))).isEqualTo(WEST);
  }

  @ParameterizedTest
  @CsvSource({"west-1, south-1", "south-1, north-1"})
  void aRuleAvoidsASourceOnlyForTheRegionThatHasReportedIt(String reporter, String source) {
    Image version = web.imported();
    web.set(TestRule.to(SOUTH));
    var who = DigestMismatch.Reporter.ofRegion(ACME, new RegionId(reporter));
    var report = new DigestMismatch(version.snapshots().get(0), who, cluster.now);
    cluster.state.apply(report.key(), report);

    web.set(TestRule.to(SOUTH, WEST));

    assertThat(web.image(version.version().number(), WEST).source().map(Image.Source::region))
        .contains(new RegionId(source));
  }

  @Test
  void anHonestRegionFindsTheDamageAndItsRepairEndsTheReport() {
    world.copy(image, SOUTH);
    readerReports("ak-1");
    VerifySnapshots check = cluster.take(VerifySnapshots.class);
    Snapshot whole = cluster.state.snapshot(disk).orElseThrow();
    assertThat(check.snapshots())
        .containsExactly(
            SnapshotVerificationRange.of(whole.committed().orElseThrow(), whole.digest()));

    world.answer(check, true);
    assertThat(reports()).hasSize(1);
    world.agents();
    cluster.work();

    assertThat(world.now(image).status()).isEqualTo(ImageStatus.AVAILABLE);
    assertThat(reports()).isEmpty();
  }

  @Test
  void aFalseReportCausesOneCheckAndEndsWhenTheOwnerVerifiesTheImage() {
    readerReports("ak-1");
    cluster.work();
    readerReports("ak-1");
    assertThat(cluster.tasks).isEmpty();
    assertThat(reports()).containsExactly(disk + " access key ak-1");
    assertThat(world.now(image)).isEqualTo(image);

    cluster.accepted(ACME, new Command.VerifyImage(image.imageId()));
    cluster.work();

    assertThat(reports()).isEmpty();
  }

  @Test
  void theReportsOfOneAccountAreLimitedAndDoNotDisplaceThoseOfOthers() {
    cluster.done(BOLD, new SnapshotRepairCommand.ReportMismatch(disk, "ak-bold"));
    cluster.pass(Duration.ofSeconds(1));

    IntStream.range(0, 1_001).forEach(key -> readerReports("ak-" + key));

    assertThat(reports()).hasSize(1_001).contains(disk + " access key ak-bold");
  }

  @Test
  void theReportsOfARemovedRegionEnd() {
    copying(image, WEST, ACME);
    mismatch(FailureCode.DIGEST_MISMATCH);
    assertThat(reports()).hasSize(1);

    assertThat(web.administer(new RegionCommand.RemoveRegion(WEST.value(), true))).isEmpty();

    assertThat(reports()).isEmpty();
  }

  @Test
  void anImportWithOtherBytesFailsAndAccusesNobody() {
    TargetCopy upload = cluster.creatingImport(ACME, "other", Optional.empty());
    cluster.done(ACME, complete(upload));

    cluster.fail(cluster.take(TaskMessage.CommitTarget.class), FailureCode.DIGEST_MISMATCH);

    assertThat(cluster.job(upload.jobId()).state()).isEqualTo(JobState.FAILED);
    assertThat(reports()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {-5, Long.MAX_VALUE})
  void aRegionCannotClaimImpossibleTraffic(long bytes) {
    SnapshotId disk = copying(image, SOUTH, ACME).snapshots().get(0);
    var head = cluster.take(CopySegment.class).head();
    var receipt = cluster.receipt(0, cluster.attempt(), 100);

    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new ReportMessage.SegmentSealed(
                head,
                receipt.attempt(),
                new AgentId("liar"),
                disk,
                receipt,
                bytes,
                Optional.empty()));
  }

  @ParameterizedTest
  @CsvSource({"ff, 200, 200", "c000, 200, 200", "c0, 10000000000, 200", "c0, 200, 10000000000"})
  void aRegionCannotClaimMoreThanTheDiskHolds(String segments, long plain, long stored) {
    TargetCopy target = copying(image, SOUTH, ACME);
    cluster.perform(cluster.take(CopySegment.class));
    cluster.perform(cluster.take(CopySegment.class));
    var claim =
        new CommittedSnapshot(target.snapshots().get(0), "ab".repeat(32), segments, plain, stored);

    cluster.report(
        new ReportMessage.TargetCommitted(
            cluster.take(TaskMessage.CommitTarget.class).head(),
            cluster.attempt(),
            new AgentId("liar"),
            List.of(claim)));

    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.CreateFailed.class);
  }

  @Test
  void aSourceThatClaimsToBeNewerIsPassedOverAndNotReported() {
    world.copy(image, SOUTH);
    TargetCopy target = copying(image, WEST, ACME);
    cluster.perform(cluster.take(CopySegment.class));

    for (RegionId source : List.of(NORTH, SOUTH, NORTH)) {
      for (int tries = 0;
          cluster.snapshot(target).source().orElseThrow().region().equals(source);
          tries++) {
        assertThat(tries).isLessThan(12);
        CopySegment task = cluster.take(CopySegment.class);
        world.agents();
        cluster.fail(task, FailureCode.NEEDS_UPGRADE);
        for (int waits = 0;
            waits <= Backoff.UPGRADE.maxDelay().toSeconds() / 5
                && cluster.all(CopySegment.class).findAny().isEmpty();
            waits++) {
          cluster.pass(Duration.ofSeconds(5));
          world.agents();
        }
      }
    }

    assertThat(cluster.all(VerifySnapshots.class)).isEmpty();
    assertThat(reports()).isEmpty();
    assertCameFrom(target, SOUTH);
  }
}
