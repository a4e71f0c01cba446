package io.sealift.coordinator.decision.lifecycle;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.ShareImage;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.Action;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Status;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Work ends with the rights that it rests on, and is not taken up again without them. */
class WithdrawnRightsTest {
  private static final String NOT_SHARED = "the source is no longer shared with account bold";
  private static final AccountId ROOT = new AccountId("root");
  private FakeRegions cluster = new FakeRegions();
  private Image image;

  @BeforeEach
  void share() {
    begin(new FakeRegions());
  }

  private void begin(FakeRegions begun) {
    cluster = begun;
    image = cluster.image(0, 1);
    cluster.agents(NORTH, 4, 4);
    account(BOLD, AccountRole.OPERATOR, "ak-bold", "ak-bold-2");
    account(ROOT, AccountRole.ADMINISTRATOR, "ak-root");
    shared(List.of(BOLD.value()), List.of());
  }

  private void account(AccountId id, AccountRole role, String... keys) {
    Account account = TestAccounts.account(id, role, keys);
    cluster.state.apply(account.key(), account);
  }

  private void shared(List<String> add, List<String> remove) {
    cluster.done(ACME, new ShareImage(NORTH.value(), image.imageId().value(), add, remove));
  }

  private void takeBack() {
    shared(List.of(), List.of(BOLD.value()));
  }

  private TargetCopy boldsCopy() {
    return cluster.creating(copy("t", image, to(NORTH, Optional.of(true), Optional.empty())), BOLD);
  }

  private String refusal(CopyJobId job, Action action) {
    return cluster.refusal(BOLD, new Command.ControlJob(job, Optional.empty(), action));
  }

  private void hasFailed(TargetCopy target, FailureCode code, String reason) {
    assertThat(cluster.again(target).state())
        .isInstanceOfSatisfying(
            TargetState.CreateFailed.class,
            failed -> {
              assertThat(failed.code()).isEqualTo(code);
              assertThat(failed.reason()).isEqualTo(reason);
            });
  }

  @Test
  void aShareThatIsTakenBackEndsTheRunningCopiesOfThatAccountAlone() {
    TargetCopy copy = boldsCopy();
    TargetCopy own = cluster.creating(copy("own", image, to(SOUTH)), ACME);

    takeBack();

    hasFailed(copy, FailureCode.RIGHT_WITHDRAWN, NOT_SHARED);
    assertThat(cluster.last.directedJobs()).containsExactly(copy.jobId());
    assertThat(cluster.again(own).state()).isInstanceOf(TargetState.Creating.class);
  }

  @Test
  void aFailedCopyIsNotRetriedAfterTheShareWasTakenBack() {
    TargetCopy copy = boldsCopy();
    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.SOURCE_CORRUPT);
    takeBack();

    assertThat(refusal(copy.jobId(), Action.RETRY))
        .isEqualTo(
            "CONFLICT jobId: job %s cannot continue in region %s: %s"
                .formatted(copy.jobId(), NORTH, NOT_SHARED));
  }

  @Test
  void aPausedCopyEndsWithItsShareAndIsNotResumed() {
    TargetCopy copy = boldsCopy();
    cluster.done(BOLD, new Command.ControlJob(copy.jobId(), Optional.empty(), Action.PAUSE));

    takeBack();

    hasFailed(copy, FailureCode.RIGHT_WITHDRAWN, NOT_SHARED);
    assertThat(refusal(copy.jobId(), Action.RESUME)).startsWith("CONFLICT jobId: ");
  }

  @ParameterizedTest
  @EnumSource(SnapshotRetention.class)
  void aSharedImageIsDeletedOnlyAfterItsSharesAndTheirCopiesHaveEnded(SnapshotRetention snapshots) {
    TargetCopy copy = boldsCopy();
    DeleteImage deletion = new DeleteImage(Optional.empty(), image.imageId().value(), snapshots);

    assertThat(cluster.refusal(ACME, deletion)).contains("is shared with other accounts");
    takeBack();
    cluster.done(ACME, deletion);

    assertThat(cluster.again(copy).state()).isInstanceOf(TargetState.CreateFailed.class);
    assertThat(cluster.last.rights())
        .containsEntry(AccessRight.image(image.imageId()), BatchChanges.RightStatus.WITHDRAWN);
    assertThat(refusal(copy.jobId(), Action.RETRY)).startsWith("CONFLICT jobId: ");
  }

  @Test
  void aCopyStartsOnlyIfItsKeyIsStillEnabled() {
    KeyId key = cluster.key(BOLD, NORTH);
    TargetCopy copy =
        cluster.creating(
            copy("t", image, to(NORTH, Optional.of(true), Optional.of(key.value()))), BOLD);
    cluster.accepted(BOLD, new Command.ChangeKey(key.value(), KeyAction.DISABLE, Optional.empty()));
    cluster.perform(cluster.take(TaskMessage.ChangeKey.class));

    hasFailed(copy, FailureCode.KEY_DISABLED, "key %s is disabled".formatted(key));
    assertThat(refusal(copy.jobId(), Action.RETRY)).endsWith("key %s is disabled".formatted(key));
  }

  @Test
  void aWaitingCopyDoesNotStartWhereTheRegionTakesEncryptedCopiesOnlyByNow() {
    EnginePolicy policy = TestPolicies.withRunning(TestPolicies.defaults(Set.of(NORTH, SOUTH)), 1);
    begin(new FakeRegions(policy));
    TargetCopy first = cluster.creating(copy("one", image, to(SOUTH)), ACME);
    CopyJobId second =
        cluster.accepted(
            ACME, new Command.SubmitCopy(copy("two", TestImages.twin(cluster, image), to(SOUTH))));
    CatalogPolicy old = policy.catalog();
    cluster.takeOver(
        TestPolicies.withCatalog(
            policy,
            new CatalogPolicy(
                old.inheritance(),
                old.maxImageBytes(),
                old.maxImages(),
                old.maxShares(),
                Set.of(SOUTH),
                List.of())));

    cluster.control(first.jobId(), Action.CANCEL);

    hasFailed(
        cluster.target(second, SOUTH),
        FailureCode.RIGHT_WITHDRAWN,
        "region %s no longer accepts copies with the default key".formatted(SOUTH));
  }

  @Test
  void theWorkOfAnAccountEndsWithItsLastAccessKey() {
    TargetCopy copy = boldsCopy();

    change("ak-bold", KeyChange.DISABLE);
    assertThat(cluster.last.rights())
        .containsExactly(
            Map.entry(AccessRight.accessKey("ak-bold"), BatchChanges.RightStatus.WITHDRAWN),
            Map.entry(AccessRight.signIns("ak-bold", 0), BatchChanges.RightStatus.WITHDRAWN));
    assertThat(cluster.again(copy).state()).isInstanceOf(TargetState.Creating.class);
    change("ak-bold-2", KeyChange.DELETE);

    hasFailed(
        copy,
        FailureCode.RIGHT_WITHDRAWN,
        "account bold is disabled: it has no enabled access key");
    change("ak-bold", KeyChange.ENABLE);
    assertThat(cluster.last.rights())
        .containsEntry(AccessRight.accessKey("ak-bold"), BatchChanges.RightStatus.RESTORED)
        .as("the key's earlier tickets stay invalid")
        .doesNotContainKey(AccessRight.signIns("ak-bold", 0));
  }

  @Test
  void theVerificationsOfAnAccountEndWithItsLastAccessKey() {
    Image own = cluster.image(BOLD, "own", Optional.empty(), 0);
    CopyJobId verification = cluster.accepted(BOLD, new Command.VerifyImage(own.imageId()));

    change("ak-bold", KeyChange.DELETE);
    assertThat(cluster.operation(verification).state()).isEqualTo(OperationState.RUNNING);
    change("ak-bold-2", KeyChange.DISABLE);

    assertThat(cluster.operation(verification).state()).isEqualTo(OperationState.CANCELLED);
    assertThat(cluster.last.directedJobs()).containsExactly(verification);
  }

  @Test
  void aPausedCopyOfADeprecatedImageWaitsUntilItsOwnerRecommendsItAgain() {
    TargetCopy copy = boldsCopy();
    cluster.done(BOLD, new Command.ControlJob(copy.jobId(), Optional.empty(), Action.PAUSE));
    ExtendedImageAttributes current = ExtendedImageAttributes.of(cluster.state, image.imageId());
    cluster.state.apply(
        current.key(),
        new ExtendedImageAttributes(image.imageId(), Status.DEPRECATED, current.traits()));

    assertThat(refusal(copy.jobId(), Action.RESUME))
        .isEqualTo(
            "CONFLICT jobId: source image %s is not available but DEPRECATED"
                .formatted(image.imageId()));

    cluster.state.apply(current.key(), current);
    cluster.done(BOLD, new Command.ControlJob(copy.jobId(), Optional.empty(), Action.RESUME));
  }

  private void change(String key, KeyChange change) {
    cluster.done(ROOT, new ChangeAccessKey(BOLD.value(), key, change));
  }
}
