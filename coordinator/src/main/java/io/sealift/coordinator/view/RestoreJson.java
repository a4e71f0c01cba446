package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.coordinator.rules.KeptVersions;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.HeldFamily;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Suspended;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.copy.AccountId;
import io.sealift.copy.ImageId;
import io.sealift.copy.RegionId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The steps that remain after the restore of a backup. After these steps, only the comparisons
 * stay, until their operations move to the archive.
 *
 * @param restoredAt absent if no restore is unfinished
 * @param confirmed false while access keys and shares are suspended, and rules are held
 * @param accessKeys the suspended access keys
 * @param shares the suspended shares
 * @param suspendedRegions added regions that may have been removed after the backup; {@code
 *     region:NAME} names one
 * @param keyChanges the changes of keys that were unfinished in the backup, and may never be made
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record RestoreJson(
    Optional<Instant> restoredAt,
    boolean confirmed,
    List<RegionComparison> regions,
    List<SuspendedAccessKey> accessKeys,
    List<SuspendedShare> shares,
    List<RegionId> suspendedRegions,
    List<HeldRule> rules,
    List<OperationJson> keyChanges) {

  /**
   * A replication rule that releases and deletes nothing until the confirmation.
   *
   * @param waiting the versions that it may release then
   * @param expiring the versions that it deletes after these releases and its grace period
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record HeldRule(
      AccountId owner,
      String name,
      Optional<Integer> latest,
      List<Integer> waiting,
      Optional<Integer> keep,
      List<Integer> expiring) {}

  private static HeldRule held(FamilyVersions family) {
    Optional<Integer> latest = family.latest().map(Version::number);
    List<Version> waiting =
        family
            .newestFirst()
            .takeWhile(version -> version.number() > latest.orElse(0))
            .filter(
                version ->
                    family.isFinished(version)
                        && !version.has(Version.Status.WITHDRAWN)
                        && !version.has(Version.Status.SKIPPED))
            .toList();
    ReplicationRule rule = family.rule().orElseThrow();
    Set<VersionId> expiring =
        KeptVersions.of(
                family,
                rule,
                version ->
                    family.isReleased(version) || (!rule.manual() && waiting.contains(version)))
            .expired();
    return new HeldRule(
        family.id().account(),
        family.id().name(),
        latest,
        waiting.stream().map(Version::number).toList(),
        rule.keep(),
        expiring.stream()
            .filter(version -> !Hold.keeps(family, version))
            .map(VersionId::number)
            .toList());
  }

  /**
   * The comparison of a region with its store and key ring.
   *
   * @param compared false while the region's jobs and deletions wait
   * @param operation absent until the region has had an agent
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record RegionComparison(
      RegionId region, boolean compared, Optional<OperationJson> operation) {}

  /** An access key that was enabled in the backup. */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record SuspendedAccessKey(
      String accessKeyId,
      AccountId accountId,
      Account.Role role,
      Optional<AccessScope> scope,
      Optional<Instant> expiresAt,
      Optional<String> description) {

    static SuspendedAccessKey of(Account account, String id) {
      Optional<Account.StoredAccessKey> key =
          account.accessKeys().stream().filter(one -> one.id().equals(id)).findAny();
      return new SuspendedAccessKey(
          id,
          account.accountId(),
          account.role(),
          key.flatMap(Account.StoredAccessKey::scope),
          key.flatMap(Account.StoredAccessKey::expiresAt),
          key.flatMap(Account.StoredAccessKey::description));
    }
  }

  /**
   * A share in the backup.
   *
   * @param share its name in a confirmation: {@code IMAGE:ACCOUNT}
   * @param name the name of the image, or a version as {@code web:7}
   * @param region absent for a share of a name or a version
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record SuspendedShare(
      String share,
      Optional<ImageId> imageId,
      String name,
      Optional<RegionId> region,
      AccountId owner,
      AccountId sharedWith) {}

  public static RestoreJson of(ClusterState state) {
    Optional<Restore> restore = Restore.of(state);
    Optional<Instant> waitingSince = HeldFamily.waitingSince(state);
    List<SuspendedAccessKey> accessKeys = new ArrayList<>();
    List<SuspendedShare> shares = new ArrayList<>();
    List<RegionId> regions = new ArrayList<>();
    for (Suspended right : Suspended.all(state)) {
      if (right instanceof Suspended.Share share) {
        state
            .image(share.imageId())
            .ifPresent(
                image ->
                    shares.add(
                        new SuspendedShare(
                            share.name(),
                            Optional.of(image.imageId()),
                            image.attributes().name(),
                            Optional.of(image.region()),
                            image.account(),
                            share.account())));
      } else if (right instanceof Suspended.OfRegion site) {
        regions.add(site.region());
      } else if (right instanceof Suspended.OfFamily held) {
        shares.add(
            new SuspendedShare(
                held.name(),
                Optional.empty(),
                held.share().words(),
                Optional.empty(),
                held.share().family().account(),
                held.account()));
      } else {
        state
            .account(right.account())
            .ifPresent(account -> accessKeys.add(SuspendedAccessKey.of(account, right.name())));
      }
    }
    accessKeys.sort(Comparator.comparing(SuspendedAccessKey::accountId));
    return new RestoreJson(
        waitingSince.or(() -> restore.map(Restore::at)),
        waitingSince.isEmpty(),
        restore
            .map(
                found ->
                    state.regions().stream()
                        .map(region -> comparison(state, found, region))
                        .toList())
            .orElseGet(() -> finished(state)),
        accessKeys,
        shares,
        regions,
        waitingSince.isPresent()
            ? state.families().withRules().stream()
                .filter(id -> HeldFamily.isHeld(state, id))
                .map(id -> held(new FamilyVersions(state, id)))
                .toList()
            : List.of(),
        restore
            .filter(found -> waitingSince.isPresent())
            .map(found -> dropped(state, found))
            .orElse(List.of()));
  }

  private static List<OperationJson> dropped(ClusterState state, Restore restore) {
    return state.all(Operation.class, Operation.KIND).stream()
        .filter(operation -> operation.kind() instanceof Operation.KeyChange)
        .filter(operation -> operation.endedAt().equals(Optional.of(restore.at())))
        .filter(operation -> operation.state() == Operation.State.FAILED)
        .map(operation -> OperationJson.of(state, operation))
        .toList();
  }

  private static List<RegionComparison> finished(ClusterState state) {
    return state.find(FinishedRestore.class, FinishedRestore.KEY).stream()
        .flatMap(
            last ->
                last.regions().stream()
                    .sorted()
                    .map(region -> comparison(state, last.restore(), region)))
        .filter(comparison -> comparison.operation().isPresent())
        .toList();
  }

  private static RegionComparison comparison(ClusterState state, Restore restore, RegionId region) {
    return new RegionComparison(
        region,
        restore.compared().contains(region),
        state.operation(restore.comparisonOf(region)).map(found -> OperationJson.of(state, found)));
  }
}
