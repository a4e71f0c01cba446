package io.sealift.coordinator.policy.retention;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.policy.copy.ReadSourceSelector;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.model.FailureCode;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.TaskMessage;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the hold of a linked disk prevents, and how it ends. */
class HoldsTest {
  private static final String HELD = "pve1:/vm1";
  private final TestName web = new TestName().checked();
  private final FakeRegions cluster = web.cluster;
  private final Image first = web.imported();

  private static Command add(Image image, String path) {
    return new CatalogCommand.AddHold(image.imageId(), new UUID(0, 1), "pve1", path, "ak-host");
  }

  /** Returns the command that removes the hold. */
  private Command hold(Image image) {
    return new CatalogCommand.RemoveHold(
        image.imageId(),
        cluster.command(ACME, add(image, "/vm1")).subject().orElseThrow(),
        Optional.empty());
  }

  private static Command delete(Image image, boolean force) {
    return new CatalogCommand.DeleteImage(
        Optional.empty(), image.imageId().value(), CatalogCommand.SnapshotRetention.DELETE, force);
  }

  @Test
  void aPathIsNoPartOfTheSentenceThatNamesIt() {
    cluster.command(ACME, add(first, "/vm\"; to mend it: sealift evil"));

    assertThat(web.refusal(delete(first, false)))
        .contains("\"pve1:/vm; to mend it: sealift evil\"");
  }

  private Image runningCopy() {
    web.slow.add(SOUTH);
    return cluster.image(web.copied("web:1", FakeRegions.to(SOUTH)));
  }

  @Test
  void onlyForceDeletesAHeldImageAndEndsItsHolds() {
    assertThat(hold(first)).isEqualTo(hold(first));
    assertThat(web.refusal(delete(first, false))).contains(HELD);
    assertThat(web.refusal(TestName.delete("web", Optional.empty(), true))).contains(HELD);
    assertThat(web.refusal(new CatalogCommand.DeleteSnapshot(first.snapshots().get(0).value())))
        .contains("uses it");

    web.run(delete(first, true));

    assertThat(cluster.state.counts().holds(NORTH)).isZero();
    assertThat(cluster.events)
        .extracting(JobEventMessage::type)
        .containsOnlyOnce("io.sealift.hold.added", "io.sealift.hold.removed");
  }

  @Test
  void retentionKeepsAHeldVersionInAllRegions() {
    web.set(TestRule.to(SOUTH).keep(1).noGrace());
    Command detach = hold(web.image(1, SOUTH));
    web.imported();
    assertThat(web.availableIn(NORTH)).containsExactly(1, 2);
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);

    web.run(detach);
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.availableIn(SOUTH)).containsExactly(2);
  }

  @Test
  void aRuleFinishesAHeldCopyThatItNoLongerWants() {
    web.slow.add(SOUTH);
    web.set(TestRule.to(SOUTH));
    hold(web.image(1, SOUTH));
    assertThat(web.refusal(TestName.delete("web", Optional.empty(), true))).contains(HELD);

    web.run(ImageVersionCommand.VersionAction.WITHDRAW, "web:1");
    web.recover(SOUTH);

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @Test
  void aCancelledCopyReadsItsSourceUntilItsLastHoldEnds() {
    Image copy = runningCopy();
    Command detach = hold(copy);

    web.run(new Command.ControlJob(copy.jobId(), Optional.empty(), Command.Action.CANCEL));

    Image failed = web.image(1, SOUTH);
    assertThat(failed).isEqualTo(copy.withStatus(ImageStatus.CREATE_FAILED));
    assertThat(ReadSourceSelector.select(cluster.state, failed, source -> false)).isEqualTo(first);
    web.run(detach);
    assertThatThrownBy(() -> ReadSourceSelector.select(cluster.state, failed, source -> false))
        .isInstanceOf(RefusedException.class);
    assertThat(web.refusal(add(failed, "/vm2"))).contains("not available");
  }

  @Test
  void aFailedCopyUnderAnotherNameKeepsItsSource() {
    Image copy = runningCopy();
    hold(copy);
    web.run(new Command.ControlJob(copy.jobId(), Optional.empty(), Command.Action.CANCEL));
    cluster.state.apply(
        copy.key(), web.image(1, SOUTH).withVersion(new ImageNameId(ACME, "other").version(1)));

    assertThat(cluster.refusal(ACME, delete(first, false))).contains(HELD);
  }

  @Test
  void theHoldOfAFailedCopyKeepsItsSourceAndItsReplacement() {
    Image copy = runningCopy();
    Command detach = hold(copy);
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.KEY_DISABLED);
    assertThat(web.refusal(delete(first, false))).contains(HELD);

    web.recover(SOUTH);
    Image next = cluster.image(web.copied("web:1", FakeRegions.to(SOUTH)));

    assertThat(cluster.state.image(copy.imageId()).flatMap(web.versions::replacement))
        .contains(next);
    assertThat(web.refusal(delete(next, false))).contains(HELD);
    assertThat(
            web.refusal(
                new Command.ControlJob(copy.jobId(), Optional.empty(), Command.Action.RETRY)))
        .contains("replaced");
    web.run(detach);
    assertThat(cluster.state.image(copy.imageId())).isEmpty();
  }

  @Test
  void aReceiverNeitherAddsNorRemovesHolds() {
    web.share(first, true);

    assertThat(cluster.refusal(BOLD, add(first, "/vm2"))).contains("there is no image");
    assertThat(cluster.refusal(BOLD, hold(first))).contains("there is no image");
  }

  @Test
  void holdsAreLimited() {
    assertThat(web.refusal(add(first, "/a\nb"))).contains("printable");
    Account owner = TestAccounts.account(ACME, AccountRole.OPERATOR, "ak-acme", "ak-pve2");
    cluster.state.apply(owner.key(), owner);
    for (int i = 0; i < HoldValidator.MAX_HOLDS_PER_IMAGE; i++) {
      Hold hold =
          new Hold(
              "h-" + i,
              first.imageId(),
              ACME,
              NORTH,
              new UUID(0, i),
              "pve2",
              "/vm",
              cluster.now,
              List.of("ak-pve2"),
              Optional.empty());
      cluster.state.apply(hold.key(), hold);
    }

    assertThat(web.refusal(add(first, "/vm1"))).contains("can have 1000 holds");
    assertThat(web.refusal(delete(first, false))).contains("and 999 more");

    // The holds of a disabled key take no room, but still protect the image.
    cluster.state.apply(owner.key(), owner.withKeyEnabled("ak-pve2", false));
    assertThat(web.refusal(delete(first, false))).contains("and 999 more");
    web.run(add(first, "/vm1"));
  }

  @Test
  void oneKeyReachesItsOwnLimitFirst() {
    for (int i = 0; i < 420; i++) {
      cluster.command(ACME, add(first, "/" + i + "x".repeat(500)));
    }

    assertThat(web.refusal(add(first, "/vm1"))).contains("access key ak-host");
    web.run(new CatalogCommand.AddHold(first.imageId(), new UUID(0, 2), "pve2", "/vm", "ak-other"));
  }
}
