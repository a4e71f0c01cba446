package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.OperationValidator;
import io.sealift.coordinator.policy.retention.KeyDependents;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.api.ImageJson.ImageHold;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.KeyJsonBuilder;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.OperationJsonBuilder;
import io.sealift.protocol.api.ShareJson;
import io.sealift.protocol.api.SignatureJson;
import io.sealift.protocol.api.SnapshotJson;
import io.sealift.protocol.api.SnapshotJsonBuilder;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.publisher.PublisherKey;
import io.sealift.protocol.publisher.PublisherSignature;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts keys, snapshots, operations and shares to the REST API's records. */
public final class CatalogJsonMapper {
  private CatalogJsonMapper() {}

  public static KeyJson key(ClusterState state, RegionKey regionKey) {
    KeyDescription key = regionKey.description();
    // A region's two built-in keys, the service key and the default key, can be told apart only by
    // their description, which holds the text of their KeyReference.
    KeyReference reference =
        !regionKey.isRegionOwned()
            ? KeyReference.of(key.keyId())
            : key.description().equals(KeyReference.SERVICE.value())
                ? KeyReference.SERVICE
                : KeyReference.DEFAULT;
    List<String> aliases =
        state.references().aliasesOf(key.keyId()).stream().map(KeyAlias::name).toList();
    return KeyJsonBuilder.builder()
        .keyId(key.keyId())
        .name(KeyDisplayNames.nameOf(state, reference))
        .region(key.region())
        .state(key.state())
        .version(key.version())
        .missingVersions(
            regionKey.missingVersions().isEmpty()
                ? Optional.empty()
                : Optional.of(regionKey.missingVersions()))
        .aliases(aliases)
        .description(key.description())
        .createdAt(key.createdAt())
        .deletionAt(key.deletionAt())
        .rotationSeconds(key.rotation().flatMap(KeyRotation::intervalSeconds))
        .nextRotationAt(key.rotation().flatMap(KeyRotation::nextAt))
        .owner(key.owner())
        .build();
  }

  static SnapshotJson snapshot(ClusterState state, Snapshot snapshot, long storedBytes) {
    SnapshotAttributes attributes = SnapshotAttributes.of(state, snapshot.snapshotId());
    boolean encrypted = !snapshot.keyReference().equals(KeyReference.DEFAULT);
    return SnapshotJsonBuilder.builder()
        .snapshotId(snapshot.snapshotId())
        .region(snapshot.region())
        .name(snapshot.name())
        .status(status(state, snapshot))
        .statusReason(UnusableReason.of(state, snapshot).map(UnusableReason::reason))
        .sizeBytes(snapshot.geometry().sizeBytes())
        .storedBytes(storedBytes)
        .digest(snapshot.digest())
        .keyName(KeyDisplayNames.nameOf(state, snapshot.keyReference()))
        .keyId(encrypted ? Optional.of(snapshot.keyReference()) : Optional.empty())
        .sourceRegion(snapshot.source().map(source -> source.region()))
        .sourceSnapshotId(snapshot.source().map(source -> source.snapshotId()))
        .description(attributes.description())
        .retentionDays(attributes.retentionDays())
        .imageIds(List.copyOf(state.images().usingSnapshot(snapshot.snapshotId())))
        .jobId(snapshot.jobId())
        .createdAt(snapshot.createdAt())
        .build();
  }

  private static SnapshotJson.Status status(ClusterState state, Snapshot snapshot) {
    return SnapshotJson.Status.valueOf(
        UnusableReason.of(state, snapshot)
            .map(cause -> cause.status().name())
            .orElse(snapshot.status().name()));
  }

  /**
   * Returns the key with the VM disks that need it. A region's own key cannot be deleted, and lists
   * none.
   */
  static KeyJson keyWithVmDisks(ClusterState state, RegionKey key) {
    return key(state, key)
        .withVmDisks(
            key.description()
                .owner()
                .map(_ ->
                    new KeyDependents(state, key.description().keyId())
                        .vmDisks().stream()
                            .map(hold ->
                                new KeyJson.VmDisk(
                                    hold.imageId(), hold.holdId(), hold.host(), hold.path()))
                            .toList()));
  }

  static ImageHold hold(Hold hold) {
    return new ImageHold(
        hold.holdId(), hold.diskId().toString(), hold.host(), hold.path(), hold.createdAt());
  }

  public static OperationJson operation(ClusterState state, Operation operation) {
    OperationJson.Kind kind;
    Optional<KeyId> keyId = Optional.empty();
    Optional<ImageId> imageId = operation.image();
    Optional<List<String>> lines = Optional.empty();
    switch (operation.kind()) {
      case Operation.KeyChange change -> {
        kind = OperationJson.Kind.valueOf("KEY_" + change.action());
        keyId = Optional.of(change.keyId());
      }
      case Operation.Rebuild rebuild -> {
        kind =
            rebuild.effect() == Operation.Effect.ADD
                ? OperationJson.Kind.REBUILD
                : OperationJson.Kind.REBUILD_DRY_RUN;
        lines = Optional.of(rebuild.tally().lines());
      }
      case Operation.StoreReplacement replacement -> {
        kind = OperationJson.Kind.STORE_REPLACEMENT;
        lines = Optional.of(replacement.lines());
      }
      case Operation.KeyRingReplacement replacement -> {
        kind =
            replacement.effect() == Operation.Effect.ADD
                ? OperationJson.Kind.KEY_RING_REPLACEMENT
                : OperationJson.Kind.KEY_RING_REPLACEMENT_DRY_RUN;
        lines = Optional.of(replacement.lines());
      }
      default -> kind = OperationJson.Kind.VERIFICATION;
    }
    return OperationJsonBuilder.builder()
        .operationId(operation.operationId())
        .account(operation.account())
        .kind(kind)
        .state(operation.state())
        .region(operation.region())
        .createdAt(operation.createdAt())
        .cancellable(OperationValidator.whyNotCancellable(state, operation).isEmpty())
        .subject(
            keyId.isPresent()
                ? keyId.map(id -> KeyDisplayNames.nameOf(state, KeyReference.of(id)))
                : imageId.flatMap(state::image).map(image -> image.version().toString()))
        .keyId(keyId)
        .imageId(imageId)
        .waitingReason(
            state
                .openWork()
                .tasksOf(new TargetId(operation.operationId(), operation.region()))
                .stream()
                .flatMap(task -> task.outage().stream())
                .map(AgentTask.Outage::reason)
                .findFirst())
        .failure(operation.failure())
        .result(operation.result())
        .lines(lines)
        .build();
  }

  /**
   * Returns the shares of an image name, of its versions and of its images. The list is empty
   * unless the viewer owns the name.
   */
  static List<ShareJson> shares(ImageVersions versions) {
    if (!versions.viewer().equals(versions.id().account())) {
      return List.of();
    }
    return Stream.concat(
            Share.under(versions.state(), Share.Subject.of(versions.id())).stream()
                .map(share ->
                    new ShareJson(
                        share.account(),
                        share.subject().number(),
                        Optional.empty(),
                        Optional.empty(),
                        share.since())),
            versions
                .newestFirst()
                .takeWhile(any -> versions.state().shares().hasSingleImages())
                .flatMap(version -> versions.images(version.id()))
                .flatMap(image -> sharesOfImage(versions.state(), image)))
        .toList();
  }

  private static Stream<ShareJson> sharesOfImage(ClusterState state, Image image) {
    return state.shares().withSubject(Share.Subject.of(image.imageId())).stream()
        .map(share ->
            new ShareJson(
                share.account(),
                Optional.of(image.version().number()),
                Optional.of(image.imageId()),
                Optional.of(image.region()),
                share.since()));
  }

  /**
   * Converts publishers' signatures to their JSON form. Empty if there are none.
   *
   * @param rule the replication rule, which supplies the display names of the signing keys
   */
  static Optional<List<SignatureJson>> signatures(
      Stream<PublisherSignature> signatures, Optional<ReplicationRule> rule) {
    List<SignatureJson> converted =
        signatures
            .map(signature ->
                new SignatureJson(
                    signature.signer(),
                    rule.flatMap(replicationRule -> replicationRule.signerOf(signature))
                        .flatMap(PublisherKey::name),
                    signature.text(),
                    signature.armored()))
            .toList();
    return converted.isEmpty() ? Optional.empty() : Optional.of(converted);
  }
}
