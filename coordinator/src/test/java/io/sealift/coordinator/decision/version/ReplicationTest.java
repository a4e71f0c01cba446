package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How a rule copies and releases versions. */
class ReplicationTest {
  private final TestName web = new TestName().checked();
  private final FakeRegions cluster = web.cluster;

  @BeforeEach
  void firstVersion() {
    web.imported();
  }

  private void failCopy() {
    TaskMessage task = cluster.take(TaskMessage.PrepareTarget.class);
    cluster.fail(task, FailureCode.KEY_NOT_FOUND);
    web.work();
  }

  @Test
  void versionsFromBeforeTheRuleAreReleasedAndCopiedWithTheLatestFirst() {
    web.imports(2);

    web.set(TestRule.to(SOUTH));

    assertThat(web.latest()).isEqualTo(3);
    assertThat(web.copiesTo(SOUTH)).containsExactly(3, 2, 1);
    assertThat(web.availableIn(WEST)).isEmpty();
  }

  @Test
  void latestMovesInTheTransactionThatCompletesTheLastRequiredRegion() {
    web.set(TestRule.to().all());
    web.slow.add(WEST);
    web.imported();
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);
    assertThat(ImageReference.require(cluster.state, ACME, "web").in(SOUTH).version())
        .hasToString("web:1");

    web.stores.perform(cluster.take(TaskMessage.PrepareTarget.class));
    web.stores.perform(cluster.take(TaskMessage.CopySegment.class));
    assertThat(web.latest()).isEqualTo(1);
    web.stores.perform(cluster.take(TaskMessage.CommitTarget.class));

    assertThat(web.latest()).isEqualTo(2);
    assertThat(web.events()).containsExactly("released 1", "ready 2", "released 2");
    assertThat(cluster.last.events())
        .filteredOn(event -> event.type().equals("io.sealift.version.released"))
        .singleElement()
        .satisfies(event ->
            assertThat(event.data())
                .containsEntry("name", "web")
                .containsEntry("latest", 2)
                .containsKey("images"));
  }

  @Test
  void anImportThatRunsWhenTheRuleIsSetWaitsForTheRegions() {
    TargetCopy upload = web.uploaded(ACME, web.request("web", empty(), empty(), empty()));
    web.slow.add(SOUTH);
    web.set(TestRule.to(SOUTH));

    web.completed(upload);

    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void aCandidateKeepsItsTurnAndThenTheNewestWaitingVersionSkipsTheOthers() {
    web.set(TestRule.to(SOUTH));
    web.slow.add(SOUTH);
    web.imports(4);
    assertThat(web.copiedTo(SOUTH)).containsExactly(2);

    web.recover(SOUTH);

    assertThat(web.copiesTo(SOUTH)).containsExactly(1, 2, 5);
    assertThat(List.of(3, 4)).allMatch(number -> web.version(number).has(Status.SKIPPED));
    assertThat(web.latest()).isEqualTo(5);
  }

  @Test
  void aNewRegionGetsTheLatestThenTheCandidateThenOlderVersions() {
    web.imported();
    web.set(TestRule.to(SOUTH));
    web.slow.add(SOUTH);
    web.imported();

    web.set(TestRule.to(SOUTH, WEST));

    assertThat(web.copiesTo(WEST)).containsExactly(2, 3, 1);
  }

  @Test
  void anOptionalRegionThatMissedTenVersionsGetsTheLatestWithItsFirstCopy() {
    web.set(TestRule.to(SOUTH).optional(WEST));
    web.stop(WEST);
    web.imports(10);
    assertThat(web.latest()).isEqualTo(11);
    ImageReference bare = ImageReference.require(cluster.state, ACME, "web");
    assertThat(bare.notice(bare.in(WEST)))
        .contains("region west-1 is behind: it has web:1, and the latest is web:11");

    web.recover(WEST);

    assertThat(web.copiesTo(WEST)).containsExactly(1, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2);
  }

  @Test
  void aCopyThatBeganAsItsRegionWentDownMakesWayForTheLatest() {
    web.set(TestRule.to(SOUTH).optional(WEST));
    web.down.add(WEST);
    web.imported();
    assertThat(web.copiedTo(WEST)).containsExactly(2);
    web.stop(WEST);
    web.imports(9);

    web.recover(WEST);

    assertThat(web.copiesTo(WEST)).startsWith(1, 11);
  }

  @Test
  void aRequiredRegionThatWasDownCatchesUpByItself() {
    web.set(TestRule.to(SOUTH, WEST));
    web.stop(WEST);
    web.imported();
    assertThat(web.latest()).isEqualTo(1);

    web.recover(WEST);

    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void anyHealthyCopyIsASource() {
    web.set(TestRule.to(SOUTH));
    web.stop(NORTH);

    web.set(TestRule.to(SOUTH, WEST));

    assertThat(web.image(1, WEST).source().map(Image.Source::region)).contains(SOUTH);
  }

  @Test
  void anotherCoordinatorGoesOnWithoutASecondJob() {
    web.slow.add(SOUTH);
    web.imported();
    web.set(TestRule.to(SOUTH));

    cluster.takeOver(cluster.policy);
    web.work();
    web.recover(SOUTH);

    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);
    assertThat(web.jobs()).hasSize(4);
  }

  @Test
  void theDefaultKeyIsUsedAlsoIfTheSourceHasItsOwnKey() {
    web.set(TestRule.to(SOUTH));

    web.imported(ACME, web.request("web", Optional.of(true), empty(), empty()));

    Image copy = web.image(2, SOUTH);
    assertThat(copy.keyReference()).isEqualTo(KeyReference.DEFAULT);
  }

  @Test
  void aChangedKeyHoldsForLaterCopies() {
    KeyId key = web.key(SOUTH, "prod");
    web.set(TestRule.to(SOUTH));
    Image before = web.image(1, SOUTH);

    web.set(TestRule.to().key(SOUTH, "prod"));
    web.imported();

    assertThat(web.image(1, SOUTH)).isEqualTo(before);
    assertThat(web.image(2, SOUTH).keyReference()).isEqualTo(KeyReference.of(key));
  }

  @Test
  void aDisabledKeyHoldsTheReleaseUntilItIsEnabled() {
    KeyId key = web.key(SOUTH, "prod");
    web.set(TestRule.to().key(SOUTH, "prod"));
    web.run(new Command.ChangeKey(key.value(), TaskMessage.KeyAction.DISABLE, empty()));
    web.imported();
    assertThat(web.waitingReason(2, SOUTH)).contains("disabled");

    web.run(new Command.ChangeKey(key.value(), TaskMessage.KeyAction.ENABLE, empty()));
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aFailedCopyIsRetriedAfterOneFiveAndThirtyMinutesAndThenHourly() {
    web.slow.add(SOUTH);
    web.set(TestRule.to(SOUTH));

    for (int minutes : List.of(1, 5, 30, 60, 60)) {
      failCopy();
      assertThat(web.waitingReason(1, SOUTH))
          .contains("because")
          .endsWith("next try in %d min".formatted(minutes));
      web.pass(Duration.ofMinutes(minutes).minus(ReplicationReconciler.POLL_INTERVAL));
      assertThat(web.copiedTo(SOUTH)).isEmpty();
      web.pass(ReplicationReconciler.POLL_INTERVAL);
      assertThat(web.copiedTo(SOUTH)).containsExactly(1);
    }

    web.recover(SOUTH);
    assertThat(web.versions.images(TestName.WEB.version(1))).hasSize(2);
  }

  @Test
  void aCancelledCopyWaitsForJobRetry() {
    web.slow.add(SOUTH);
    web.set(TestRule.to(SOUTH));
    CopyJobId job = web.image(1, SOUTH).jobId();
    web.run(new Command.ControlJob(job, empty(), Command.Action.CANCEL));
    web.recover(SOUTH);

    web.pass(Duration.ofHours(2));
    assertThat(web.waitingReason(1, SOUTH)).endsWith("sealift job retry " + job);
    assertThat(web.refusal(new Command.ControlJob(job, empty(), Command.Action.RESUME)))
        .endsWith("sealift job retry " + job);
    web.refusal(new Command.ControlJob(job, Optional.of(WEST), Command.Action.RETRY));
    web.run(new Command.ControlJob(job, empty(), Command.Action.RETRY));

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
    assertThat(cluster.control(job, Command.Action.RETRY).subject())
        .contains(web.image(1, SOUTH).jobId().value());
  }

  @Test
  void aCancelledCopyCanBeRetriedAfterItsSourceIsDeleted() {
    web.set(TestRule.to(SOUTH));
    web.slow.add(WEST);
    web.set(TestRule.to(SOUTH, WEST));
    Image copy = web.image(1, WEST);
    assertThat(copy.source().map(Image.Source::region)).contains(NORTH);
    web.run(new Command.ControlJob(copy.jobId(), empty(), Command.Action.CANCEL));
    web.recover(WEST);
    web.run(TestName.delete("web:1", Optional.of(NORTH), false));

    web.run(new Command.ControlJob(copy.jobId(), empty(), Command.Action.RETRY));

    assertThat(web.availableIn(WEST)).containsExactly(1);
  }

  @Test
  void aCancelledCopyStartsAgainWhenItsJobIsArchivedAndCannotBeRetried() {
    web.slow.add(SOUTH);
    web.set(TestRule.to(SOUTH));
    CopyJobId job = web.image(1, SOUTH).jobId();
    web.run(new Command.ControlJob(job, empty(), Command.Action.CANCEL));
    web.recover(SOUTH);

    web.pass(Duration.ofDays(400));
    web.pass(Duration.ofMinutes(1));

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @Test
  void aCandidateWhoseCopyWasCancelledMakesWayForTheNextVersion() {
    web.set(TestRule.to(SOUTH));
    web.slow.add(SOUTH);
    web.imported();
    web.run(new Command.ControlJob(web.image(2, SOUTH).jobId(), empty(), Command.Action.CANCEL));
    web.recover(SOUTH);

    web.imported();

    assertThat(web.latest()).isEqualTo(3);
    assertThat(web.version(2).status()).isEqualTo(Status.SKIPPED);
  }

  @Test
  void aManualRuleWaitsForTheReleaseOfACompleteVersion() {
    web.set(TestRule.to(SOUTH).manual());
    web.slow.add(SOUTH);
    web.imported();
    assertThat(web.refusal(TestName.change(VersionAction.RELEASE, "web:2")))
        .contains("web:2 is not available in south-1");

    web.recover(SOUTH);
    assertThat(web.events()).endsWith("ready 2");
    assertThat(web.latest()).isEqualTo(1);

    web.run(VersionAction.RELEASE, "web:2");
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aRollbackMovesNoByte() {
    web.set(TestRule.to().all());
    web.imported();
    List<CopyJob> jobs = web.jobs();

    cluster.done(ACME, TestName.change(VersionAction.ROLLBACK, "web"));
    assertThat(web.latest()).isEqualTo(1);
    cluster.pass(Duration.ofSeconds(5));

    assertThat(cluster.tasks).isEmpty();
    assertThat(web.jobs()).isEqualTo(jobs);
  }

  @Test
  void aRollbackToAnIncompleteVersionNeedsForce() {
    web.imported();
    web.copied("web:2", FakeRegions.to(SOUTH));
    web.slow.add(SOUTH);
    web.set(TestRule.to(SOUTH));

    for (Command command :
        List.of(
            TestName.change(VersionAction.ROLLBACK, "web"),
            TestName.change(VersionAction.WITHDRAW, "web:2"),
            TestName.delete("web:2", empty(), false))) {
      assertThat(web.refusal(command))
          .contains("web:2 has no earlier version that is complete in " + SOUTH);
    }
    web.run(new ImageVersionCommand.ChangeVersion("web", VersionAction.ROLLBACK, true));
    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void withdrawingTheCandidateEndsItsCopies() {
    web.set(TestRule.to(SOUTH));
    web.slow.add(SOUTH);
    web.imported();

    web.run(VersionAction.WITHDRAW, "web:2");
    web.recover(SOUTH);

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @Test
  void aStoppedRuleKeepsItsImagesAndCopiesNoMore() {
    web.set(TestRule.to(SOUTH).keep(1).noGrace());

    web.run(new ImageVersionCommand.StopReplication("web"));
    web.imported();

    assertThat(web.availableIn(NORTH)).containsExactly(1, 2);
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aBadRuleGetsOneLineAndChangesNothing() {
    assertThat(web.refusal(TestRule.to(SOUTH).keep(0).command()))
        .isEqualTo("INVALID keep: must be 1 to 10000, not 0");
    assertThat(web.refusal(TestRule.to().command()))
        .endsWith("name the regions that must have web; it has no rule yet");
    assertThat(web.refusal(TestRule.to(SOUTH, SOUTH).command())).endsWith("south-1 is named twice");
    assertThat(web.refusal(TestRule.to(new RegionId("moon")).command())).contains("moon");
    assertThat(web.refusal(TestRule.to().key(SOUTH, "prod").command())).contains("prod");
    assertThat(web.refusal(new TestRule("web:1").all().command())).contains("without a number");
  }
}
