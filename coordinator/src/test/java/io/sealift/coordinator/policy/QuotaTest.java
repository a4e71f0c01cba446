package io.sealift.coordinator.policy;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.message.JobEventMessage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Quotas at admission and for each segment, and the powers of administrators. */
class QuotaTest {
  private static final AccountId ROOT = new AccountId("root");

  /** The stored bytes of each segment of {@link FakeRegions}. A manifest has one byte. */
  private static final long SEGMENT = 4196;

  private final FakeRegions cluster = withAccounts(new FakeRegions());

  private static FakeRegions withAccounts(FakeRegions cluster) {
    cluster.state.apply(Account.KIND + ROOT, TestAccounts.account(ROOT, AccountRole.ADMINISTRATOR));
    cluster.state.apply(Account.KIND + ACME, TestAccounts.account(ACME, AccountRole.OPERATOR));
    return cluster;
  }

  private static Command quota(RegionId region, long bytes) {
    return new Command.SetQuota(ACME, region, Optional.of(bytes));
  }

  private long used(RegionId region) {
    return cluster.state.usage().storedBytes(ACME, region);
  }

  private TargetCopy uploading() {
    TargetCopy target = cluster.creatingImport(ACME, cluster.next(), Optional.empty());
    cluster.upload(target, target.snapshots().get(0), 0);
    return target;
  }

  @Test
  void importsShareTheQuotaAndTheFirstSegmentTooManyFailsItsImport() {
    cluster.done(ROOT, quota(NORTH, 2 * SEGMENT));
    TargetCopy first = uploading();
    TargetCopy second = uploading();
    cluster.upload(second, second.snapshots().get(0), 0);
    assertThat(used(NORTH)).isEqualTo(2 * SEGMENT);

    cluster.upload(second, second.snapshots().get(0), 1);

    assertThat(cluster.last.events())
        .anySatisfy(event ->
            assertThat(event.data())
                .containsEntry("code", "QUOTA_EXCEEDED")
                .containsEntry(
                    "reason",
                    "account acme has a quota of 8.2 KiB in region north-1, uses 8.2 KiB, and"
                        + " needs 4.1 KiB more"));
    assertThat(cluster.state.find(PendingSnapshotDeletion.key(second.snapshots().get(0))))
        .isPresent();
    assertThat(cluster.again(first).state().isTerminal()).isFalse();
    assertThat(used(NORTH)).isEqualTo(SEGMENT);
  }

  @Test
  void workThatCannotFitIsRefusedAndOtherAccountsGoOn() {
    Image image = cluster.image(0, 1);
    cluster.done(ROOT, quota(NORTH, SEGMENT));
    cluster.done(ROOT, quota(SOUTH, SEGMENT));
    for (Command command :
        List.of(
            new Command.SubmitCopy(copy("copy", image, to(SOUTH))),
            submitImport(cluster.importRequest("import", Optional.empty(), Optional.empty())),
            TestImages.snapshotOf(cluster, image.snapshots().get(0), "taken"))) {
      assertThat(cluster.refusal(ACME, command))
          .startsWith("QUOTA_EXCEEDED")
          .contains("a quota of 4.1 KiB", "delete images");
    }
    assertThat(cluster.image(FakeRegions.BOLD, "other", Optional.empty(), 0, 1).status())
        .isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void aLowerQuotaEndsARunningCopyAndItsRetryNeedsRoom() {
    Image image = cluster.image(0, 1);
    cluster.agents(SOUTH, 2, 2);
    CopyJobId job = cluster.creating(copy("copy", image, to(SOUTH)), ACME).jobId();
    cluster.done(ROOT, quota(SOUTH, SEGMENT));
    cluster.work();
    assertThat(cluster.control(job, Command.Action.RETRY).refusal().map(Refusal::code))
        .contains(Refusal.Code.QUOTA_EXCEEDED);

    cluster.done(ROOT, quota(SOUTH, used(NORTH)));
    cluster.control(job, Command.Action.RETRY);
    cluster.work();
    assertThat(cluster.job(job).state()).isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void aRuleWaitsForRoom() {
    TestName web = new TestName();
    withAccounts(web.cluster).done(ROOT, quota(SOUTH, 1));
    web.imported();
    web.set(TestRule.to(SOUTH));
    assertThat(web.copiesTo(SOUTH)).isEmpty();

    web.cluster.done(ROOT, new Command.SetQuota(ACME, SOUTH, Optional.empty()));
    web.cluster.pass(ReplicationReconciler.POLL_INTERVAL);
    web.work();
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
    assertThat(web.cluster.events)
        .extracting(JobEventMessage::type)
        .containsOnlyOnce("io.sealift.quota.set", "io.sealift.quota.removed");
  }

  @Test
  void theUsageDoesNotDependOnTheOrderOfRecords() {
    cluster.done(ROOT, quota(SOUTH, 7));
    cluster.image(0, 1);
    Snapshot lost =
        cluster.state.snapshot(cluster.image(0).snapshots().get(0)).orElseThrow().lost();
    cluster.state.apply(lost.key(), lost);
    uploading();
    assertThat(used(NORTH)).isEqualTo(3 * SEGMENT + 1);

    for (var records :
        List.of(cluster.state.entities(), cluster.state.entities().descendingMap())) {
      ClusterState restored = new ClusterState();
      records.forEach(restored::apply);
      assertThat(restored.usage().all()).hasSize(2).isEqualTo(cluster.state.usage().all());
      records.keySet().forEach(key -> restored.apply(key, null));
      assertThat(restored.usage().all()).isEmpty();
    }
  }

  @Test
  void aBadQuotaChangesNothing() {
    assertThat(cluster.refusal(ACME, quota(NORTH, 1))).startsWith("FORBIDDEN");
    assertThat(cluster.refusal(ROOT, quota(NORTH, -1))).startsWith("INVALID");
    assertThat(cluster.refusal(ROOT, quota(new RegionId("nowhere"), 1))).startsWith("NOT_FOUND");
    assertThat(
            cluster.refusal(ROOT, new Command.SetQuota(FakeRegions.BOLD, NORTH, Optional.empty())))
        .startsWith("NOT_FOUND");
    assertThat(cluster.state.usage().all()).isEmpty();
  }
}
