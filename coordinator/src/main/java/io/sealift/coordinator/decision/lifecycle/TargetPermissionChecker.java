package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.CopySourceOverride;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.ReverseReferenceIndex;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.JobKind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether the account of a target still has all rights that the target needs. {@link
 * io.sealift.coordinator.policy.copy.CopyRequestValidator} checks a new copy. This class checks
 * again when a waiting target starts, when its user resumes or retries it, and for the affected
 * targets when a right is withdrawn.
 *
 * @param now the wall clock's time, against which access keys expire
 */
public record TargetPermissionChecker(ClusterState state, CatalogPolicy policy, Instant now) {
  /** The reason why a target must not continue. */
  public record MissingRight(FailureCode code, String reason) {}

  /**
   * Fails the targets that have lost access to an image or key that they need, and cancels the
   * verifications of disabled accounts.
   *
   * @param entitiesWithLostRights the previous values of the images, shares, keys and accounts that
   *     have lost a right
   */
  public void failUnauthorized(TargetLifecycle lifecycle, List<Entity> entitiesWithLostRights) {
    int _ =
        failUnauthorized(lifecycle, entitiesWithLostRights.stream().flatMap(this::affectedTargets));
    for (Entity entity : entitiesWithLostRights) {
      if (entity instanceof Account account && isDisabled(account.accountId())) {
        state
            .references()
            .operationsOf(account.accountId())
            .filter(Operation::readsImage)
            .toList()
            .forEach(lifecycle::cancel);
      }
    }
  }

  /**
   * Checks the targets that use this encryption key, and fails those that have lost a right, for
   * example because the key was disabled. Returns how many it failed.
   */
  public int failUnauthorized(TargetLifecycle lifecycle, KeyReference key) {
    return failUnauthorized(lifecycle, state.references().targetsOf(key));
  }

  /**
   * Fails the targets whose job depends on an access key that no longer works. Must be called
   * regularly, because no command announces that a key has expired.
   */
  public void failWithEndedAccessKeys(TargetLifecycle lifecycle) {
    var _ = failUnauthorized(lifecycle, targetsWithInvalidAccessKey());
  }

  private int failUnauthorized(TargetLifecycle lifecycle, Stream<TargetCopy> targets) {
    int failedCount = 0;
    for (TargetCopy target : targets.distinct().toList()) {
      Optional<MissingRight> missing = missingRight(target);
      if (missing.isPresent()) {
        lifecycle.fail(target, missing.get().code(), missing.get().reason());
        failedCount++;
      }
    }
    return failedCount;
  }

  private Stream<TargetCopy> affectedTargets(Entity entity) {
    ReverseReferenceIndex references = state.references();
    if (entity instanceof Image image) {
      Stream<SnapshotId> deleted =
          image.snapshots().stream().filter(id -> state.snapshot(id).isEmpty());
      return Stream.concat(
          references.copiesOf(image.imageId()), deleted.flatMap(references::copiesOf));
    }
    if (entity instanceof Share share) {
      return state.names().coveredBy(share.subject()).flatMap(references::copiesOf);
    }
    if (entity instanceof RegionKey key) {
      return references.targetsOf(KeyReference.of(key.description().keyId()));
    }
    AccountId account = ((Account) entity).accountId();
    return isDisabled(account) ? references.targetsOf(account) : targetsWithInvalidAccessKey();
  }

  /**
   * Returns the first reason why the target must stop, such as a removed region, a disabled account
   * or an unusable key. Returns empty if the target may continue.
   */
  public Optional<MissingRight> missingRight(TargetCopy target) {
    CopyJob job = state.job(target.jobId()).orElseThrow();
    if (!state.regions().contains(target.region())) {
      return Optional.of(
          new MissingRight(
              FailureCode.REGION_REMOVED, "region %s was removed".formatted(target.region())));
    }
    // A repair needs no rights of the account, because it only restores data that the account
    // already has.
    boolean isRepair = job.kind() == JobKind.REPAIR;
    Stream<Optional<MissingRight>> checks =
        Stream.of(
            isRepair ? Optional.empty() : checkAccount(target.account()),
            job.accessKeyId().flatMap(this::checkAccessKey),
            checkKey(target.account(), target.keyReference()),
            isRepair ? Optional.empty() : checkEncryption(target, job),
            target
                .hubCopy()
                .map(CopySourceOverride.HubCopy::disks)
                .orElse(job.sourceSnapshots())
                .stream()
                .flatMap(source -> checkSource(target, job, source).stream())
                .findFirst());
    return checks.flatMap(Optional::stream).findFirst();
  }

  private Optional<MissingRight> checkAccount(AccountId account) {
    return isDisabled(account)
        ? rightWithdrawn("account %s is disabled: it has no enabled access key".formatted(account))
        : Optional.empty();
  }

  private Stream<TargetCopy> targetsWithInvalidAccessKey() {
    return state.accessKeys().withRunningJobs().stream()
        .filter(id -> checkAccessKey(id).isPresent())
        .flatMap(id -> state.accessKeys().runningJobsOf(id).stream())
        .flatMap(job -> state.targets(job).stream())
        .filter(target -> !target.state().isTerminal());
  }

  private Optional<MissingRight> checkAccessKey(String id) {
    Optional<Account.StoredAccessKey> key =
        state.accessKeys().find(id).filter(state.accessKeys()::isInUse);
    if (key.isEmpty()) {
      return rightWithdrawn("the job's access key %s is disabled or deleted".formatted(id));
    }
    return key.get()
        .expiresAt()
        .filter(expiry -> !now.isBefore(expiry))
        .flatMap(expiry -> rightWithdrawn("the job's access key %s has expired".formatted(id)));
  }

  private boolean isDisabled(AccountId id) {
    return state
        .account(id)
        .filter(account -> account.accessKeys().stream().noneMatch(state.accessKeys()::isInUse))
        .isPresent();
  }

  /** Returns why the account cannot encrypt new data with this key. */
  public Optional<MissingRight> checkKey(AccountId account, KeyReference reference) {
    if (!reference.isCustomerKey()) {
      return Optional.empty();
    }
    Optional<RegionKey> key = state.key(reference);
    if (key.isEmpty()) {
      return Optional.of(new MissingRight(FailureCode.KEY_NOT_FOUND, "no such key: " + reference));
    }
    return key.get().description().owner().equals(Optional.of(account))
        ? checkKeyUsable(reference, true)
        : Optional.of(
            new MissingRight(
                FailureCode.KEY_FOREIGN, "key %s belongs to another account".formatted(reference)));
  }

  /**
   * Returns why the key is unusable, if it is. The message names the key's alias only if {@code
   * isOwn}, that is, if the message goes to the key's owner.
   */
  private Optional<MissingRight> checkKeyUsable(KeyReference reference, boolean isOwn) {
    return state
        .unusableKeyState(reference)
        .map(key ->
            new MissingRight(
                key.failure().orElseThrow(),
                "key %s is %s"
                    .formatted(
                        isOwn ? KeyDisplayNames.nameOf(state, reference) : reference.value(),
                        key.description())));
  }

  /**
   * Returns a failure if the target uses the default key in a region that forbids this. A copy
   * within one region is exempt, because it keeps its source's key.
   */
  private Optional<MissingRight> checkEncryption(TargetCopy target, CopyJob job) {
    RegionId region = target.region();
    boolean usesDefaultKey =
        target.keyReference().equals(KeyReference.DEFAULT)
            && job.sourceRegion().filter(source -> !source.equals(region)).isPresent();
    return usesDefaultKey && policy.encrypts(region)
        ? rightWithdrawn(
            "region %s no longer accepts copies with the default key".formatted(region))
        : Optional.empty();
  }

  private Optional<MissingRight> checkSource(TargetCopy target, CopyJob job, SnapshotId id) {
    Optional<Snapshot> source = state.snapshot(id).filter(snapshot -> !snapshot.isLost());
    if (source.isEmpty()) {
      return Optional.of(
          new MissingRight(
              FailureCode.SOURCE_GONE, "source snapshot %s no longer exists".formatted(id)));
    }
    // A repair may use a damaged source, because it fetches only the blocks that it must replace.
    if (source.get().status() == Snapshot.Status.DAMAGED && job.kind() != JobKind.REPAIR) {
      return Optional.of(
          new MissingRight(
              FailureCode.SOURCE_CORRUPT, "source snapshot %s is damaged".formatted(id)));
    }
    if (!source.get().account().equals(target.account()) && !isShared(target, job, id)) {
      return rightWithdrawn("the source is no longer shared with account " + target.account());
    }
    return checkKeyUsable(
        source.get().keyReference(), source.get().account().equals(target.account()));
  }

  private boolean isShared(TargetCopy target, CopyJob job, SnapshotId source) {
    return job.sourceImage()
        .flatMap(state::image)
        .filter(image -> image.snapshots().contains(source))
        .flatMap(image -> state.images().relation(target.account(), image))
        .isPresent();
  }

  private static Optional<MissingRight> rightWithdrawn(String reason) {
    return Optional.of(new MissingRight(FailureCode.RIGHT_WITHDRAWN, reason));
  }
}
