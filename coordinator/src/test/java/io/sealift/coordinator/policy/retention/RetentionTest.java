package io.sealift.coordinator.policy.retention;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.lifecycle.SnapshotHealthUpdater;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.JobReader;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.Version;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which versions a rule deletes, and when. */
class RetentionTest {
  private final TestName web = new TestName().checked();
  private final FakeRegions cluster = web.cluster;

  @BeforeEach
  void threeVersions() {
    web.imports(3);
    web.set(TestRule.to(SOUTH));
  }

  @Test
  void nothingIsDeletedWithoutKeep() {
    web.set(TestRule.to().noGrace());
    web.run(VersionAction.WITHDRAW, "web:1");

    web.pass(Duration.ofDays(400));

    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3);
  }

  @Test
  void anExpiredVersionIsDeletedInAllRegionsAfterADay() {
    web.set(TestRule.to().keep(2));
    web.pass(Duration.ofDays(1).minusSeconds(1));
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3);

    web.pass(Duration.ofSeconds(1));

    assertThat(web.availableIn(NORTH)).isEqualTo(web.availableIn(SOUTH)).containsExactly(2, 3);
    assertThat(web.stores.manifests).hasSize(4);
    assertThat(web.events()).containsOnlyOnce("deleted 1");
  }

  @Test
  void aPinSavesAnExpiredVersionAndItsGracePeriodStartsAgainAfterIt() {
    web.set(TestRule.to().keep(2));
    web.pass(Duration.ofHours(23));
    web.run(VersionAction.PIN, "web:1");
    web.pass(Duration.ofDays(7));

    web.run(VersionAction.UNPIN, "web:1");
    web.pass(Duration.ofHours(23));
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3);
    web.pass(Duration.ofHours(1));
    assertThat(web.availableIn(SOUTH)).containsExactly(2, 3);
  }

  @Test
  void aRollbackSavesTheVersionThatItNeeds() {
    web.set(TestRule.to().keep(1));

    web.run(VersionAction.ROLLBACK, "web");
    web.pass(Duration.ofDays(1));

    assertThat(web.availableIn(SOUTH)).containsExactly(2, 3);
  }

  @Test
  void failedSkippedAndWithdrawnVersionsDoNotCount() {
    web.run(VersionAction.ROLLBACK, "web:3");
    web.slow.add(NORTH);
    cluster.done(ACME, submitImport(web.request("web", empty(), empty(), empty())));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.KEY_NOT_FOUND);
    web.recover(NORTH);
    web.slow.add(SOUTH);
    web.imports(3);
    web.recover(SOUTH);

    web.set(TestRule.to().keep(3).noGrace());

    assertThat(web.versions.newestFirst().map(Version::number)).containsExactly(7, 5, 2);
  }

  @Test
  void aVersionThatIsDamagedEverywhereDoesNotCount() {
    for (RegionId region : List.of(NORTH, SOUTH)) {
      Snapshot disk = cluster.state.snapshot(web.image(2, region).snapshots().get(0)).orElseThrow();
      new SnapshotHealthUpdater(cluster.context(new BatchChanges(cluster.state, cluster.now)))
          .markDamaged(disk, "a flipped bit");
    }

    cluster.done(ACME, TestRule.to().keep(2).noGrace().command());

    assertThat(web.availableIn(SOUTH)).containsExactly(1, 3);
  }

  @Test
  void versionsThatAreNewerThanTheLatestAreKept() {
    web.set(TestRule.to().keep(1).noGrace().manual());

    web.imports(2);

    assertThat(web.availableIn(SOUTH)).containsExactly(3, 4, 5);
  }

  @Test
  void aSharedImageWaitsAndSaysWhy() {
    Image shared = web.image(1, SOUTH);
    web.share(shared, true);
    web.set(TestRule.to().keep(2).noGrace());
    assertThat(web.availableIn(NORTH)).containsExactly(2, 3);
    assertThat(RetainedVersions.protectionReason(web.versions, shared).orElseThrow())
        .contains("shared");

    web.share(shared, false);
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.availableIn(SOUTH)).containsExactly(2, 3);
  }

  @Test
  void anImageThatIsBeingCopiedWaits() {
    web.slow.add(WEST);
    web.copied("web:1", TestImages.named(WEST, "old", empty()));
    web.set(TestRule.to().keep(2).noGrace());
    assertThat(web.availableIn(NORTH)).containsExactly(1, 2, 3);

    web.recover(WEST);
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.availableIn(NORTH)).containsExactly(2, 3);
  }

  @Test
  void aRegionKeepsItsNewestReleasedCopyUntilItHasANewerOne() {
    web.set(TestRule.to(SOUTH).optional(WEST).keep(1).noGrace());
    web.stop(WEST);
    web.imports(2);
    assertThat(web.availableIn(SOUTH)).containsExactly(5);
    assertThat(web.availableIn(WEST)).containsExactly(3);

    web.recover(WEST);

    assertThat(web.availableIn(WEST)).containsExactly(5);
  }

  @Test
  void anExpiredVersionIsNotCopiedToANewRegion() {
    web.set(TestRule.to(SOUTH, WEST).keep(2));

    assertThat(web.availableIn(WEST)).containsExactly(2, 3);
  }

  @Test
  void aKeptVersionIsDeletedEverywhereOrNowhere() {
    assertThat(web.refusal(TestName.delete("web:1", Optional.of(SOUTH), false)))
        .contains("the replication rule keeps web:1 in region south-1");
    web.run(TestName.delete("web:1", empty(), false));

    assertThat(web.stores.manifests).hasSize(4);
    assertThat(web.events()).endsWith("deleted 1");
  }

  @Test
  void jobsStillNameADeletedVersion() {
    List<Image> images =
        Stream.of(NORTH, SOUTH)
            .map(ImageReference.require(cluster.state, FakeRegions.ACME, "web:1")::in)
            .toList();
    JobReader jobs = new JobReader(new ProgressAggregator(), new LiveAgents(), Duration.ZERO);

    web.set(TestRule.to().keep(2).noGrace());

    for (Image image : images) {
      JobJson job =
          jobs.job(cluster.state, image.account(), image.jobId(), cluster.now).orElseThrow();
      assertThat(cluster.state.image(image.imageId())).isEmpty();
      assertThat(job.name()).contains("web");
      assertThat(job.version()).contains(1);
    }
  }

  @Test
  void aJobStillNamesItsDeletedCopyAndNotTheSource() {
    Image source = ImageReference.require(cluster.state, FakeRegions.ACME, "web:1").in(NORTH);
    var named =
        new CopyTargetRequest(
            SOUTH.value(),
            empty(),
            empty(),
            Optional.of("shop"),
            empty(),
            empty(),
            empty(),
            empty(),
            empty());
    CopyJobId id =
        cluster.accepted(
            source.account(), new Command.SubmitCopy(FakeRegions.copy("t-shop", source, named)));
    web.work();

    web.run(TestName.delete("shop", empty(), true));

    JobReader jobs = new JobReader(new ProgressAggregator(), new LiveAgents(), Duration.ZERO);
    assertThat(jobs.job(cluster.state, source.account(), id, cluster.now).flatMap(JobJson::name))
        .contains("shop");
  }

  @Test
  void aClockThatJumpsAheadDoesNotShortenTheGracePeriod() {
    web.set(TestRule.to().keep(2));
    cluster.clockError = Duration.ofDays(2);

    web.pass(Duration.ofHours(23));

    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3);
  }

  @ParameterizedTest
  @ValueSource(ints = {-20_000, 180})
  void aGracePeriodThatStartsWithAWrongClockLastsADay(int days) {
    cluster.clockError = Duration.ofDays(days);
    web.set(TestRule.to().keep(2));
    cluster.clockError = Duration.ZERO;
    web.pass(Duration.ofHours(23));
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3);

    web.pass(Duration.ofHours(1));

    assertThat(web.availableIn(SOUTH)).containsExactly(2, 3);
  }
}
