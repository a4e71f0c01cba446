package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.account.RevocationEvidence;
import io.sealift.coordinator.policy.retention.HoldValidator;
import io.sealift.coordinator.policy.retention.RetainedVersions;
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
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.api.RestoreJson.HeldRule;
import io.sealift.protocol.api.RestoreJson.RegionComparison;
import io.sealift.protocol.api.RestoreJson.SuspendedAccessKey;
import io.sealift.protocol.api.RestoreJson.SuspendedShare;
import io.sealift.protocol.api.RestoreJsonBuilder;
import java.time.Instant;
import java.util.ArrayList;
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
      if (right instanceof SuspendedRight.SuspendedRegion suspendedRegion) {
        regions.add(suspendedRegion.region());
      } else if (right instanceof SuspendedRight.SuspendedShare suspendedShare) {
        shares.add(share(state, suspendedShare));
      } else if (right instanceof SuspendedRight.AccessKey) {
        state
            .account(right.account())
            .ifPresent(account -> accessKeys.add(accessKey(account, right.name())));
      }
    }
    accessKeys.sort(Comparator.comparing(SuspendedAccessKey::accountId));
    return RestoreJsonBuilder.builder()
        .restoredAt(waitingSince.or(() -> restore.map(Restore::at)))
        .loss(Restore.unconfirmedLoss(state))
        .confirmed(waitingSince.isEmpty())
        .regions(
            restore
                .map(lastRestore ->
                    state.regions().stream()
                        .map(region -> comparison(lastRestore, region))
                        .toList())
                .orElseGet(() -> finishedComparisons()))
        .accessKeys(accessKeys)
        .shares(shares)
        .suspendedRegions(regions)
        .rules(
            waitingSince.isPresent()
                ? state.names().withRules().stream()
                    .filter(id -> UnconfirmedImageName.isHeld(state, id))
                    .map(id -> heldRule(new ImageVersions(state, id)))
                    .toList()
                : List.of())
        .keyChanges(
            restore.isPresent() && waitingSince.isPresent()
                ? droppedKeyChanges(restore.get())
                : List.of())
        .recovered(
            Revocations.all(state).stream()
                .flatMap(revocations -> revocations.recovered(state))
                .map(RestoreStatusReader::recoveredRevocation)
                .toList())
        .doubtful(doubtfulRightsAndRules())
        .returned(waitingSince.isPresent() ? returnedVersions() : List.of())
        .keyDeletions(Restore.isUnconfirmed(state) ? keyDeletions() : List.of())
        .webhooks(suspendedWebhooks())
        .build();
  }

  private List<RestoreJson.SuspendedWebhook> suspendedWebhooks() {
    return Webhook.all(state).stream()
        .filter(webhook -> SuspendedRight.SuspendedWebhook.isSet(state, webhook))
        .map(webhook -> new RestoreJson.SuspendedWebhook(webhook.webhookId(), webhook.origin()))
        .toList();
  }

  private List<RestoreJson.ReturnedVersions> returnedVersions() {
    Optional<Long> epoch = Optional.of(JournalRevision.journalEpoch(state));
    return state.all(Version.class, Version.KIND).stream()
        .filter(version -> version.recovery().flatMap(Version.Recovery::foundIn).equals(epoch))
        .filter(version -> UnconfirmedImageName.isHeld(state, version.id().nameId()))
        .collect(
            Collectors.groupingBy(
                version -> version.id().nameId(), LinkedHashMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .map(entry -> returnedVersions(new ImageVersions(state, entry.getKey()), entry.getValue()))
        .toList();
  }

  private static RestoreJson.ReturnedVersions returnedVersions(
      ImageVersions imageVersions, List<Version> versions) {
    return new RestoreJson.ReturnedVersions(
        imageVersions.id().account(),
        imageVersions.id().name(),
        newestFirst(versions.stream()),
        newestFirst(
            versions.stream()
                .filter(version ->
                    !version.has(Version.Status.RELEASED)
                        && !isReleasedByRule(imageVersions, version))));
  }

  private static List<Integer> newestFirst(Stream<Version> versions) {
    return versions.map(Version::number).sorted(Comparator.reverseOrder()).toList();
  }

  /** Whether the name's rule will release the version without a person or a pilot. */
  private static boolean isReleasedByRule(ImageVersions versions, Version version) {
    return version.status().isOpen()
        && !version.needsApproval()
        && versions.rule().filter(rule -> !rule.manual()).isPresent();
  }

  private List<RestoreJson.ScheduledKeyDeletion> keyDeletions() {
    return state.all(RegionKey.class, RegionKey.KIND).stream()
        .filter(key -> !key.isDestroyed() && key.description().deletionAt().isPresent())
        .map(key ->
            new RestoreJson.ScheduledKeyDeletion(
                key.description().keyId(), key.description().region()))
        .toList();
  }

  private static RestoreJson.RecoveredRevocation recoveredRevocation(Revocations.Entry entry) {
    String kind =
        switch (entry.kind()) {
          case ACCESS_KEY -> "access key";
          case SHARE -> "share";
          case BUILD -> "version";
        };
    Revocations.Recovery recovery = entry.recovery().orElseThrow();
    return new RestoreJson.RecoveredRevocation(kind, recovery.subject(), recovery.provedBy());
  }

  private List<String> doubtfulRightsAndRules() {
    RevocationEvidence evidence = new RevocationEvidence(state);
    return Stream.concat(
            SuspendedRight.all(state).stream()
                .filter(right -> !evidence.clears(right))
                .map(SuspendedRight::name),
            state.names().withRules().stream()
                .filter(name -> Restore.isUnconfirmed(state) && !evidence.isComplete(name))
                .map(ImageNameId::toString))
        .toList();
  }

  private static SuspendedShare share(
      ClusterState state, SuspendedRight.SuspendedShare suspendedShare) {
    Share.Subject subject = suspendedShare.share().subject();
    Optional<Image> image = subject.imageId().flatMap(state::image);
    ImageNameId nameId = suspendedShare.share().name(state);
    return new SuspendedShare(
        suspendedShare.name(),
        subject.imageId(),
        nameId.name() + subject.number().map(number -> ":" + number).orElse(""),
        image.map(Image::region),
        nameId.account(),
        suspendedShare.account());
  }

  private static HeldRule heldRule(ImageVersions versions) {
    Optional<Integer> latest = versions.latest().map(Version::number);
    List<Version> waitingVersions =
        versions
            .newestFirst()
            .takeWhile(version -> version.number() > latest.orElse(0))
            .filter(version ->
                versions.isFinished(version)
                    && !versions.lacksSignature(version)
                    && !version.has(Version.Status.WITHDRAWN)
                    && !version.has(Version.Status.SKIPPED))
            .toList();
    ReplicationRule rule = versions.rule().orElseThrow();
    RetainedVersions retained =
        RetainedVersions.of(
            versions,
            rule,
            version ->
                versions.isReleased(version)
                    || (waitingVersions.contains(version) && isReleasedByRule(versions, version)));
    return new HeldRule(
        versions.id().account(),
        versions.id().name(),
        latest,
        waitingVersions.stream().map(Version::number).toList(),
        rule.keep(),
        versions
            .newestFirst()
            .map(Version::id)
            .filter(version -> versions.images(version).anyMatch(retained::isExpired))
            .filter(version -> !HoldValidator.isHeld(versions, version))
            .map(VersionId::number)
            .toList());
  }

  private static SuspendedAccessKey accessKey(Account account, String id) {
    Optional<Account.StoredAccessKey> key =
        account.accessKeys().stream().filter(storedKey -> storedKey.id().equals(id)).findAny();
    return new SuspendedAccessKey(
        id,
        account.accountId(),
        account.role(),
        key.flatMap(Account.StoredAccessKey::scope).map(AccessScope::json),
        key.flatMap(Account.StoredAccessKey::expiresAt),
        key.flatMap(Account.StoredAccessKey::description));
  }

  private List<OperationJson> droppedKeyChanges(Restore restore) {
    return state.all(Operation.class, Operation.KIND).stream()
        .filter(operation -> operation.kind() instanceof Operation.KeyChange)
        .filter(operation -> operation.endedAt().equals(Optional.of(restore.at())))
        .filter(operation -> operation.state() == OperationState.FAILED)
        .map(operation -> CatalogJsonMapper.operation(state, operation))
        .toList();
  }

  private List<RegionComparison> finishedComparisons() {
    return state.find(FinishedRestore.class, FinishedRestore.KEY).stream()
        .flatMap(finishedRestore ->
            finishedRestore.regions().stream()
                .sorted()
                .map(region -> comparison(finishedRestore.restore(), region)))
        .filter(comparison -> comparison.operation().isPresent())
        .toList();
  }

  private RegionComparison comparison(Restore restore, RegionId region) {
    return new RegionComparison(
        region,
        restore.compared().contains(region),
        state
            .operation(restore.comparisonOperationId(region))
            .map(operation -> CatalogJsonMapper.operation(state, operation)));
  }
}
