package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageJsonBuilder;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.SnapshotJson;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.KeyDescription;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads images, snapshots, keys and operations for a user. Objects of other accounts are not found,
 * except images that are shared with the user. Thread-safe if each state comes from {@link
 * ClusterStateReplica#read}.
 */
public record CatalogReader(ProgressAggregator progress, LiveAgents agents) {
  /** Returns the matching images that the account owns or that are shared with it. */
  public PageRequest.Slice<ImageJson> images(
      StateReader reader,
      AccountId account,
      Optional<AccessScope> scope,
      ImageQuery query,
      Instant now) {
    return query
        .page()
        .read(
            reader,
            state -> {
              List<Image> selected = query.select(state, account);
              return scope
                  .map(accessScope -> accessScope.select(account, selected))
                  .orElse(selected);
            },
            (state, listed) ->
                state
                    .image(listed.imageId())
                    .filter(image ->
                        scope.map(accessScope -> accessScope.covers(account, image)).orElse(true))
                    .flatMap(image -> image(state, account, image.imageId(), now)),
            image -> 1);
  }

  public Optional<ImageJson> image(ClusterState state, AccountId account, ImageId id, Instant now) {
    return state
        .image(id)
        .filter(image -> state.images().relation(account, image).isPresent())
        .map(image -> json(state, account, image.seenBy(account), now));
  }

  /** Returns the matching snapshots of the account, newest first. */
  public PageRequest.Slice<SnapshotJson> snapshots(
      StateReader reader, AccountId account, SnapshotQuery query) {
    return query
        .page()
        .read(
            reader,
            state -> query.select(state.snapshots(), account),
            (state, listed) -> snapshot(state, account, listed.snapshotId()),
            snapshot -> 1);
  }

  public Optional<SnapshotJson> snapshot(ClusterState state, AccountId account, SnapshotId id) {
    return state
        .snapshot(id)
        .filter(snapshot -> snapshot.account().equals(account))
        .map(snapshot -> json(state, snapshot));
  }

  /**
   * Returns the keys of the account and the regions' own keys, newest first. With a region, returns
   * only its keys.
   */
  public List<KeyJson> keys(ClusterState state, AccountId account, Optional<RegionId> region) {

    return state.all(RegionKey.class, RegionKey.KIND).stream()
        .filter(key -> key.isVisibleTo(account))
        .filter(key -> region.isEmpty() || region.get().equals(key.description().region()))
        .sorted(
            Comparator.comparing(
                RegionKey::description,
                Comparator.comparing(KeyDescription::createdAt)
                    .reversed()
                    .thenComparing(KeyDescription::keyId)))
        .map(key -> CatalogJsonMapper.key(state, key))
        .toList();
  }

  public Optional<KeyJson> key(ClusterState state, AccountId account, KeyId id) {
    return state
        .key(id)
        .filter(key -> key.isVisibleTo(account))
        .map(key -> CatalogJsonMapper.keyWithVmDisks(state, key));
  }

  public Optional<OperationJson> operation(
      ClusterState state, AccountId account, CopyJobId id, Instant now) {
    return state
        .operation(id)
        .filter(operation -> operation.account().equals(account))
        .map(operation -> json(state, operation, now));
  }

  /** Returns the running operations of one account or of all, the newest first. */
  public PageRequest.Slice<OperationJson> runningOperations(
      ClusterState state, Optional<AccountId> owner, PageRequest page, Instant now) {
    Stream<AccountId> accounts =
        owner.isPresent()
            ? owner.stream()
            : state.all(Account.class, Account.KIND).stream().map(Account::accountId);
    return page.of(
        accounts
            .flatMap(state.references()::operationsOf)
            .sorted(Comparator.comparing(Operation::createdAt).reversed())
            .toList(),
        operation -> json(state, operation, now));
  }

  private OperationJson json(ClusterState state, Operation operation, Instant now) {
    OperationJson json = CatalogJsonMapper.operation(state, operation);
    if (operation.state() != OperationState.RUNNING) {
      return json;
    }
    if (!agents.isAlive(operation.region(), now)) {
      return json.waitingFor(WaitingReasons.noAgent(agents, operation.region(), now));
    }
    return state.verifications().isQueued(operation.operationId())
        ? json.waitingFor("other verifications in the region come first")
        : json;
  }

  private ImageJson json(ClusterState state, AccountId viewer, Image image, Instant now) {
    boolean isOwn = image.account().equals(viewer);
    ExtendedImageAttributes imageAttributes = ExtendedImageAttributes.of(state, image.imageId());
    Version version = Version.of(state, image.version());
    List<AccountId> sharedWith =
        isOwn ? state.shares().of(image).stream().map(Share::account).toList() : List.of();
    Image.Attributes attributes = image.attributes();
    ExtendedImageAttributes.Traits traits = imageAttributes.traits();
    Optional<UnusableReason> unusable =
        UnusableReason.of(state, image).or(() -> withoutAgent(image, now));
    String name = image.version().nameId().name();
    var holds = Hold.on(state, image.imageId());
    return ImageJsonBuilder.builder()
        .imageId(image.imageId())
        .region(image.region())
        .owner(image.account())
        .sharedWith(sharedWith)
        .name(name)
        .ecsName(
            attributes.name().isEmpty() || attributes.name().equals(name)
                ? Optional.empty()
                : Optional.of(attributes.name()))
        .version(image.version().number())
        .digest(image.digest(state))
        .label(version.label())
        .importedFrom(isOwn ? version.importedFrom() : Optional.empty())
        .bootMode(traits.bootMode())
        .architecture(traits.architecture())
        .platform(traits.platform())
        .description(attributes.description())
        .status(unusable.map(UnusableReason::status).orElse(image.status()))
        .statusReason(
            unusable.map(cause -> cause.reason() + (isOwn ? repairFailure(state, image) : "")))
        .withdrawn(version.has(Version.Status.WITHDRAWN))
        .progress(percent(state, image, now))
        .keyName(
            isOwn
                ? Optional.of(KeyDisplayNames.nameOf(state, image.keyReference()))
                : Optional.empty())
        .keyId(isOwn && image.isEncrypted() ? Optional.of(image.keyReference()) : Optional.empty())
        .hasOwnersKey(!isOwn && image.isEncrypted())
        .disks(image.snapshots().stream().flatMap(id -> disk(state, id).stream()).toList())
        .tags(attributes.tags())
        .resourceGroup(attributes.resourceGroup())
        .createdAt(image.createdAt())
        .sourceRegion(image.source().map(Image.Source::region))
        .sourceImageId(image.source().map(Image.Source::imageId))
        .origin(isOwn ? Optional.of(origin(state, image)) : Optional.empty())
        .jobId(isOwn ? Optional.of(image.jobId()) : Optional.empty())
        .holds(
            isOwn && !holds.isEmpty()
                ? Optional.of(holds.stream().map(CatalogJsonMapper::hold).toList())
                : Optional.empty())
        .signatures(
            CatalogJsonMapper.signatures(
                version.signatures().stream()
                    .filter(signature ->
                        image
                            .build(state)
                            .filter(build -> signature.matches(version.id().statement(build)))
                            .isPresent()),
                isOwn ? ImageNameRecord.of(state, version.id().nameId()).rule() : Optional.empty()))
        .build();
  }

  /**
   * Returns the status {@code UNREACHABLE} for an available image while its region has no agent.
   * This status is only for display: requests that use the image are still accepted, and wait for
   * an agent.
   */
  private Optional<UnusableReason> withoutAgent(Image image, Instant now) {
    return image.status() == ImageStatus.AVAILABLE && agents.isAway(image.region(), now)
        ? Optional.of(
            new UnusableReason(
                ImageStatus.UNREACHABLE, WaitingReasons.noAgent(agents, image.region(), now)))
        : Optional.empty();
  }

  private static String repairFailure(ClusterState state, Image image) {
    return image
        .disks(state)
        .filter(disk -> disk.status() != Snapshot.Status.AVAILABLE)
        .flatMap(disk -> Repair.failure(state, disk).stream())
        .findFirst()
        .map(reason -> "; " + reason)
        .orElse("");
  }

  private static ImageJson.Origin origin(ClusterState state, Image image) {
    if (image.source().isPresent()) {
      return ImageJson.Origin.COPY;
    }
    // Only creation times tell IMPORT from SNAPSHOTS: an import creates the image together with its
    // snapshots, while an image made from existing snapshots is newer than they are.
    return image
        .disks(state)
        .filter(snapshot -> snapshot.source().isEmpty())
        .filter(snapshot -> !image.createdAt().isAfter(snapshot.createdAt()))
        .findFirst()
        .map(imported -> ImageJson.Origin.IMPORT)
        .orElse(ImageJson.Origin.SNAPSHOTS);
  }

  private static Optional<TargetCopy> target(ClusterState state, Image image) {
    return state.target(new TargetId(image.jobId(), image.region()));
  }

  private static SnapshotJson json(ClusterState state, Snapshot snapshot) {
    return CatalogJsonMapper.snapshot(
        state, snapshot, state.segments().storedBytes(snapshot.snapshotId()));
  }

  private int percent(ClusterState state, Image image, Instant now) {
    if (image.status() == ImageStatus.AVAILABLE || UnusableReason.of(state, image).isPresent()) {
      return 100;
    }
    return target(state, image)
        .map(target -> progress.of(state, target, now))
        .map(TargetProgress::percent)
        .map(percent -> Math.min(99, percent))
        .orElse(0);
  }

  private static Optional<ImageJson.ImageDisk> disk(ClusterState state, SnapshotId id) {
    return state
        .snapshot(id)
        .map(snapshot ->
            new ImageJson.ImageDisk(
                id,
                snapshot.geometry().sizeBytes(),
                state.segments().storedBytes(id),
                snapshot.committed().map(CommittedSnapshot::writtenBytes),
                snapshot.digest()));
  }
}
