package io.sealift.coordinator.query;

import io.sealift.coordinator.rules.HoldValidator;
import io.sealift.coordinator.rules.RetainedVersions;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.OpenEnum;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.api.RestoreJson.HeldRule;
import io.sealift.protocol.api.RestoreJson.RegionComparison;
import io.sealift.protocol.api.RestoreJson.SuspendedAccessKey;
import io.sealift.protocol.api.RestoreJson.SuspendedShare;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the steps that remain after the restore of a backup. */
public record RestoreStatusReader(ClusterState state) {

  public RestoreJson read() {
    Optional<Restore> restore = Restore.of(state);
    Optional<Instant> waitingSince = UnconfirmedImageName.waitingSince(state);
    List<SuspendedAccessKey> accessKeys = new ArrayList<>();
    List<SuspendedShare> shares = new ArrayList<>();
    List<RegionId> regions = new ArrayList<>();
    for (SuspendedRight right : SuspendedRight.all(state)) {
      if (right instanceof SuspendedRight.SuspendedRegion site) {
        regions.add(site.region());
      } else if (right instanceof SuspendedRight.SuspendedShare held) {
        shares.add(share(state, held));
      } else {
        state
            .account(right.account())
            .ifPresent(account -> accessKeys.add(accessKey(account, right.name())));
      }
    }
    accessKeys.sort(Comparator.comparing(SuspendedAccessKey::accountId));
    return new RestoreJson(
        waitingSince.or(() -> restore.map(Restore::at)),
        Restore.unconfirmedLoss(state),
        waitingSince.isEmpty(),
        restore
            .map(
                found -> state.regions().stream().map(region -> comparison(found, region)).toList())
            .orElseGet(() -> finished()),
        accessKeys,
        shares,
        regions,
        waitingSince.isPresent()
            ? state.names().withRules().stream()
                .filter(id -> UnconfirmedImageName.isHeld(state, id))
                .map(id -> held(new ImageVersions(state, id)))
                .toList()
            : List.of(),
        restore.isPresent() && waitingSince.isPresent() ? dropped(restore.get()) : List.of(),
        Optional.of(
            Revocations.all(state).stream()
                .flatMap(list -> list.recovered(state))
                .map(RestoreStatusReader::recovered)
                .toList()),
        Optional.of(
            restore.filter(found -> !found.confirmed()).map(this::doubtful).orElse(List.of())),
        Optional.of(waitingSince.isPresent() ? returned() : List.of()),
        Optional.of(Restore.isUnconfirmed(state) ? keyDeletions() : List.of()));
  }

  private List<RestoreJson.ReturnedVersions> returned() {
    Optional<Long> epoch = Optional.of(JournalRevision.journal(state));
    return state.all(Version.class, Version.KIND).stream()
        .filter(version -> version.recovery().flatMap(Version.Recovery::foundIn).equals(epoch))
        .filter(version -> UnconfirmedImageName.isHeld(state, version.id().nameId()))
        .collect(
            Collectors.groupingBy(
                version -> version.id().nameId(), LinkedHashMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .map(found -> returned(new ImageVersions(state, found.getKey()), found.getValue()))
        .toList();
  }

  private static RestoreJson.ReturnedVersions returned(
      ImageVersions named, List<Version> versions) {
    return new RestoreJson.ReturnedVersions(
        named.id().account(),
        named.id().name(),
        newestFirst(versions.stream()),
        newestFirst(
            versions.stream()
                .filter(
                    version ->
                        !version.has(Version.Status.RELEASED)
                            && !isReleasedByRule(named, version))));
  }

  private static List<Integer> newestFirst(Stream<Version> versions) {
    return versions.map(Version::number).sorted(Comparator.reverseOrder()).toList();
  }

  /** Whether the name's rule will release the version without a person or a pilot. */
  private static boolean isReleasedByRule(ImageVersions named, Version version) {
    return version.status().isOpen()
        && !version.needsApproval()
        && named.rule().filter(rule -> !rule.manual()).isPresent();
  }

  private List<RestoreJson.ScheduledKeyDeletion> keyDeletions() {
    return state.all(RegionKey.class, RegionKey.KIND).stream()
        .filter(key -> !key.isDestroyed() && key.description().deletionAt().isPresent())
        .map(
            key ->
                new RestoreJson.ScheduledKeyDeletion(
                    key.description().keyId(), key.description().region()))
        .toList();
  }

  private static RestoreJson.RecoveredRevocation recovered(Revocations.Entry entry) {
    String kind =
        switch (entry.kind()) {
          case ACCESS_KEY -> "access key";
          case SHARE -> "share";
          case BUILD -> "version";
        };
    Revocations.Recovery recovery = entry.recovery().orElseThrow();
    return new RestoreJson.RecoveredRevocation(kind, recovery.subject(), recovery.provedBy());
  }

  private List<String> doubtful(Restore restore) {
    return Stream.concat(
            SuspendedRight.all(state).stream()
                .filter(right -> !isProved(restore, right))
                .map(SuspendedRight::name),
            state.names().withRules().stream()
                .filter(name -> !isProved(restore, Optional.of(name)))
                .map(ImageNameId::toString))
        .toList();
  }

  /**
   * Whether the sites' revocation lists prove that a suspended access key or share was not revoked
   * after the backup. Always false for a suspended region, because sites do not record the removal
   * of other regions.
   */
  private boolean isProved(Restore restore, SuspendedRight right) {
    return right instanceof SuspendedRight.SuspendedShare held
        ? isProved(restore, Optional.of(held.share().name(state)))
        : right instanceof SuspendedRight.AccessKey && isProved(restore, Optional.empty());
  }

  /**
   * Whether a list of {@link Revocations} is known to be complete after the restore: enough sites
   * have sent their copies of it, and its size limit has evicted no entry.
   *
   * @param name the image name for which to check the revoked shares and builds; empty to check the
   *     revoked access keys
   */
  private boolean isProved(Restore restore, Optional<ImageNameId> name) {
    Collection<RegionId> holders =
        name.isEmpty()
            ? state.regions()
            : state
                .names()
                .coveredBy(Share.Subject.of(name.get()))
                .flatMap(id -> state.image(id).stream())
                .map(Image::region)
                .distinct()
                .toList();
    return restore.hasQuorum(holders) && !Revocations.of(state, name).mayHaveDropped();
  }

  private static SuspendedShare share(ClusterState state, SuspendedRight.SuspendedShare held) {
    Share.Subject subject = held.share().subject();
    Optional<Image> image = subject.imageId().flatMap(state::image);
    ImageNameId nameId = held.share().name(state);
    return new SuspendedShare(
        held.name(),
        subject.imageId(),
        nameId.name() + subject.number().map(number -> ":" + number).orElse(""),
        image.map(Image::region),
        nameId.account(),
        held.account());
  }

  private static HeldRule held(ImageVersions named) {
    Optional<Integer> latest = named.latest().map(Version::number);
    List<Version> waiting =
        named
            .newestFirst()
            .takeWhile(version -> version.number() > latest.orElse(0))
            .filter(
                version ->
                    named.isFinished(version)
                        && !named.lacksSignature(version)
                        && !version.has(Version.Status.WITHDRAWN)
                        && !version.has(Version.Status.SKIPPED))
            .toList();
    ReplicationRule rule = named.rule().orElseThrow();
    RetainedVersions kept =
        RetainedVersions.of(
            named,
            rule,
            version ->
                named.isReleased(version)
                    || (waiting.contains(version) && isReleasedByRule(named, version)));
    return new HeldRule(
        named.id().account(),
        named.id().name(),
        latest,
        waiting.stream().map(Version::number).toList(),
        rule.keep(),
        named
            .newestFirst()
            .map(Version::id)
            .filter(version -> named.images(version).anyMatch(kept::isExpired))
            .filter(version -> !HoldValidator.keeps(named, version))
            .map(VersionId::number)
            .toList());
  }

  private static SuspendedAccessKey accessKey(Account account, String id) {
    Optional<Account.StoredAccessKey> key =
        account.accessKeys().stream().filter(one -> one.id().equals(id)).findAny();
    return new SuspendedAccessKey(
        id,
        account.accountId(),
        OpenEnum.of(account.role()),
        key.flatMap(Account.StoredAccessKey::scope).map(AccessScope::json),
        key.flatMap(Account.StoredAccessKey::expiresAt),
        key.flatMap(Account.StoredAccessKey::description));
  }

  private List<OperationJson> dropped(Restore restore) {
    return state.all(Operation.class, Operation.KIND).stream()
        .filter(operation -> operation.kind() instanceof Operation.KeyChange)
        .filter(operation -> operation.endedAt().equals(Optional.of(restore.at())))
        .filter(operation -> operation.state() == OperationState.FAILED)
        .map(operation -> CatalogJsonMapper.operation(state, operation))
        .toList();
  }

  private List<RegionComparison> finished() {
    return state.find(FinishedRestore.class, FinishedRestore.KEY).stream()
        .flatMap(
            last ->
                last.regions().stream().sorted().map(region -> comparison(last.restore(), region)))
        .filter(comparison -> comparison.operation().isPresent())
        .toList();
  }

  private RegionComparison comparison(Restore restore, RegionId region) {
    return new RegionComparison(
        region,
        restore.compared().contains(region),
        state
            .operation(restore.comparisonOf(region))
            .map(found -> CatalogJsonMapper.operation(state, found)));
  }
}
