package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.lifecycle.SnapshotHealthUpdater;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.CopySourceOverride;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No region holds up another, and none loses its progress. */
class AbsentRegionTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  @BeforeEach
  void firstVersion() {
    web.imported();
    web.set(TestRule.to(SOUTH, WEST));
  }

  private void via(RegionId region, RegionId hub) {
    RegionSettings settings =
        new RegionSettings(
            region, Optional.of(hub), BandwidthCalendar.UNLIMITED, empty(), Optional.empty());
    cluster.state.apply(settings.key(), settings);
  }

  private void lose(Image image) {
    new SnapshotHealthUpdater(cluster.context(new BatchChanges(cluster.state, cluster.now)))
        .markLost(cluster.state.snapshot(image.snapshots().get(0)).orElseThrow());
  }

  @Test
  void theOthersGetEachVersionAndReleasesGoOnADayAfterTheLastContact() {
    web.stop(WEST);
    web.imports(2);
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3);
    assertThat(web.versions.versionsBehind(WEST)).as("before their release").isEqualTo(2);

    web.pass(Duration.ofDays(1).minusSeconds(63));
    assertThat(web.latest()).isEqualTo(1);
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.latest()).isEqualTo(3);
    assertThat(web.versions.versionsBehind(WEST)).isEqualTo(2);
    web.recover(WEST);
    assertThat(web.copiesTo(WEST)).containsExactly(1, 3, 2);
  }

  @Test
  void aRegionThatReturnsIsAwaitedAgain() {
    web.stop(WEST);
    web.pass(Duration.ofDays(2));
    web.recover(WEST);
    web.slow.add(WEST);

    web.imported();
    web.pass(Duration.ofDays(2));

    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void theWaitCanHaveNoLimitOrAnotherOne() {
    web.set(TestRule.to().waitForever());
    web.stop(WEST);
    web.imported();
    web.pass(Duration.ofDays(20));
    assertThat(web.latest()).isEqualTo(1);

    web.set(TestRule.to().maxWait(Duration.ofDays(7)));

    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void neitherATakeoverNorAJumpOfTheClockChangesTheWait() {
    Instant contact = cluster.now;
    web.stop(WEST);
    web.imported();
    cluster.clockError = Duration.ofDays(9);
    web.pass(Duration.ofHours(23));
    cluster.takeOver(cluster.policy);
    web.pass(Duration.ofMinutes(5));
    assertThat(web.latest()).isEqualTo(1);

    web.pass(Duration.ofMinutes(55));

    assertThat(web.latest()).isEqualTo(2);
    assertThat(RegionAbsence.of(cluster.state, WEST).flatMap(RegionAbsence::lastContact))
        .contains(contact);
  }

  @Test
  void aNewOwnerWaitsForTheAgentsBeforeItCallsThemAbsent() {
    cluster.takeOver(cluster.policy);
    cluster.pass(Duration.ZERO);
    cluster.pass(Duration.ofMinutes(2));
    assertThat(cluster.state.byPrefix(RegionAbsence.KIND)).isEmpty();

    cluster.pass(Duration.ofMinutes(2));

    assertThat(cluster.state.byPrefix(RegionAbsence.KIND)).hasSize(3);
  }

  @Test
  void aRollbackLeavesOutARegionThatLacksTheEarlierVersion() {
    web.imported();
    web.set(TestRule.to().keepIn(WEST, 1).noGrace());
    web.stop(WEST);
    assertThat(web.refusal(TestName.change(VersionAction.ROLLBACK, "web")))
        .contains("no earlier version");

    web.pass(Duration.ofDays(1));
    cluster.state.apply(
        ClockReading.KEY, ClockReading.next(cluster.state, cluster.now, cluster.now));
    web.run(VersionAction.ROLLBACK, "web");

    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void aRegionBehindAnAbsentHubIsLeftOutWithIt() {
    via(WEST, SOUTH);
    web.stop(SOUTH);
    web.imported();

    web.pass(Duration.ofDays(1));
    assertThat(web.latest()).isEqualTo(2);

    web.recover(SOUTH);
    assertThat(web.availableIn(WEST)).containsExactly(1, 2);
  }

  @Test
  void aCopyBehindAnAbsentHubOutlastsTheOutage() {
    via(WEST, SOUTH);
    web.slow.add(WEST);
    web.imported();
    web.stores.perform(cluster.take(TaskMessage.PrepareTarget.class));
    Image copy = web.image(2, WEST);
    web.stop(SOUTH);

    for (int day = 0; day < 3; day++) {
      List<TaskMessage.CopySegment> tries = cluster.all(TaskMessage.CopySegment.class).toList();
      cluster.tasks.clear();
      cluster.fail(tries.getLast(), FailureCode.SOURCE_UNREACHABLE);
      web.pass(Duration.ofDays(1));
    }

    assertThat(web.image(2, WEST).imageId()).isEqualTo(copy.imageId());
    assertThat(web.copiedTo(WEST)).containsExactly(2);
  }

  @Test
  void aCopyGoesOnFromAnotherRegionWhenItsSourceIsAbsent() {
    web.slow.add(WEST);
    web.imported();
    web.stores.perform(cluster.take(TaskMessage.PrepareTarget.class));
    Image copy = web.image(2, WEST);

    web.stop(NORTH);
    web.recover(WEST);

    assertThat(web.availableIn(WEST)).containsExactly(1, 2);
    assertThat(cluster.target(copy.jobId(), WEST).hop().map(CopySourceOverride::via))
        .contains(SOUTH);
  }

  @Test
  void aSlowRegionFinishesAnExpiredVersionAndThenGetsTheNewest() {
    web.set(TestRule.to().optional(WEST).keep(2).noGrace());
    web.slow.add(WEST);
    web.imports(6);

    web.recover(WEST);
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.copiesTo(WEST)).containsExactly(1, 2, 7, 6);
    assertThat(web.availableIn(WEST)).isEqualTo(web.availableIn(NORTH)).containsExactly(6, 7);
  }

  @Test
  void eachRegionKeepsItsOwnNumberAfterItsOwnGracePeriod() {
    web.imports(3);
    web.set(TestRule.to().keepIn(WEST, 1));
    web.pass(Duration.ofHours(12));
    web.set(TestRule.to().keep(2).keepIn(WEST, 1).keepIn(NORTH, 3));

    web.pass(Duration.ofHours(12));
    assertThat(web.availableIn(WEST)).containsExactly(4);
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3, 4);

    web.pass(Duration.ofHours(12));
    assertThat(web.availableIn(SOUTH)).containsExactly(3, 4);
    assertThat(web.availableIn(NORTH)).containsExactly(2, 3, 4);
  }

  @Test
  void aRegionDoesNotWaitForAVersionThatItsHubDoesNotKeep() {
    web.set(TestRule.to(SOUTH).keepIn(SOUTH, 1).noGrace());
    web.imports(2);
    lose(web.image(1, WEST));
    via(WEST, SOUTH);

    web.set(TestRule.to(SOUTH, WEST));

    assertThat(
            RetainedVersions.of(web.versions, web.versions.rule().orElseThrow())
                .regions(TestName.WEB.version(2)))
        .isEmpty();
    assertThat(web.availableIn(WEST)).containsExactly(3);
  }

  @Test
  void theImportRegionIsRefilledWithTheKeysOfItsLostImages() {
    KeyId key = web.key(NORTH, "prod");
    ImportRequest plain = web.request("web", Optional.of(true), empty(), empty());
    web.imported(ACME, plain.withKeyId(Optional.of(key.value())));
    web.imported(ACME, web.request("web", Optional.of(true), empty(), empty()));
    List<Image> lost = Stream.of(1, 2, 3).map(number -> web.image(number, NORTH)).toList();

    lost.forEach(this::lose);
    web.work();

    assertThat(web.availableIn(NORTH)).containsExactly(1, 2, 3);
    assertThat(Stream.of(1, 2, 3).map(number -> web.image(number, NORTH).keyReference()))
        .containsExactly(KeyReference.DEFAULT, KeyReference.of(key), KeyReference.SERVICE);
  }

  /** After a restore, the import region has no image of a version that is newer than the backup. */
  @Test
  void theImportRegionAlsoGetsNewerVersionsOfWhichItHasNoLostImage() {
    web.imports(2);
    web.run(TestName.delete("web:2", Optional.of(NORTH), false));
    web.run(TestName.delete("web:3", Optional.of(NORTH), false));
    assertThat(web.availableIn(NORTH)).containsExactly(1);

    lose(web.image(1, NORTH));
    web.work();

    assertThat(web.availableIn(NORTH)).containsExactly(1, 2, 3);
  }

  @Test
  void anotherRegionOutsideOfTheRuleGetsOnlyItsLostImageBack() {
    web.set(TestRule.to(SOUTH));
    web.imports(2);

    lose(web.image(1, WEST));
    web.work();

    assertThat(web.availableIn(WEST)).containsExactly(1);
  }
}
