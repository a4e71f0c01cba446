package io.sealift.coordinator.policy.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.ImageUsabilityValidator;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.policy.imports.BootFacts;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.coordinator.state.index.ImageIndex;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Validates requests to create an image from existing snapshots. The image is available at once.
 *
 * <p>The image's id is derived from the account and the client token. A repeated request therefore
 * returns the same image, even after the record of its token has expired.
 */
public final class CreateImageValidator {

  private CreateImageValidator() {}

  /**
   * Checks the request, and returns the records of the new image.
   *
   * @throws RefusedException for a malformed field or an unusable snapshot, or with {@code
   *     WRONG_DISKS}, {@code NO_SUCH_SNAPSHOT}, {@code DIFFERENT_KEYS}, {@code NO_SUCH_GROUP},
   *     {@code NAME_TAKEN}, {@code TOO_MANY_IMAGES} or {@code TOKEN_REUSED}
   */
  public static CatalogChange create(
      ClusterState state,
      CatalogPolicy policy,
      AccountId account,
      CreateImageRequest request,
      Instant now) {
    AccountScopedLookup lookup = new AccountScopedLookup(state, account);
    RegionId region = RequestFieldValidator.region("region", request.region(), state.regions());
    requireWellFormed(request);
    List<Snapshot> snapshots = requireSnapshots(lookup, region, request.snapshots());
    List<SnapshotId> ids = snapshots.stream().map(Snapshot::snapshotId).toList();
    ImageId id = idOf(account, request.token());
    Optional<Image> existing = state.image(id);
    if (existing.isPresent()) {
      requireSame(existing.get(), request, ids);
      return CatalogChange.of(id.value());
    }
    lookup.requireGroup("resourceGroup", request.resourceGroup());
    request
        .name()
        .ifPresent(name -> lookup.requireFreeName("name", region, name, Optional.empty()));
    lookup.requireBelowImageLimit("region", region, policy.maxImages());
    Image image =
        new Image(
            id,
            region,
            account,
            new Image.Attributes(
                request.name().orElse(""),
                request.description(),
                request.resourceGroup(),
                request.tags()),
            ImageStatus.AVAILABLE,
            snapshots.get(0).keyReference(),
            ids,
            snapshots.get(0).jobId(),
            Optional.empty(),
            now,
            VersionNumbering.next(state, account, request.traits(), request.name())
                .orElse(VersionId.unnamed(account, id)));
    ExtendedImageAttributes attributes =
        new ExtendedImageAttributes(
            id,
            ExtendedImageAttributes.Status.CURRENT,
            resolveTraits(state, image, request.traits()));
    return CatalogChange.of(id.value(), image, attributes);
  }

  /**
   * Fills in the boot facts that the request omits. They are taken from an image with the same
   * system disk, or else from the previous version.
   */
  private static Traits resolveTraits(ClusterState state, Image image, Traits requested) {
    SnapshotId systemDisk = image.snapshots().get(0);
    Optional<BootFacts> diskFacts =
        state.images().usingSnapshot(systemDisk).stream()
            .flatMap(id -> state.image(id).stream())
            .filter(other -> other.snapshots().get(0).equals(systemDisk))
            .min(ImageIndex.NEWEST_FIRST)
            .map(other -> BootFacts.of(state, other));
    Optional<BootFacts> previousFacts =
        BootFacts.ofNewest(new ImageVersions(state, image.version().nameId()));
    return Stream.concat(diskFacts.stream(), previousFacts.stream())
        .map(BootFacts::traits)
        .reduce(requested, Traits::inheriting);
  }

  public static ImageId idOf(AccountId account, String token) {
    String hash = UUID.nameUUIDFromBytes((account + "/" + token).getBytes(UTF_8)).toString();
    return new ImageId(ImageId.PREFIX + hash.replace("-", "").substring(0, 20));
  }

  private static void requireSame(Image image, CreateImageRequest request, List<SnapshotId> ids) {
    if (!image.attributes().name().equals(request.name().orElse(""))
        || !image.snapshots().equals(ids)) {
      throw new RefusedException(RefusalReason.TOKEN_REUSED, "requestToken", image.jobId());
    }
  }

  private static void requireWellFormed(CreateImageRequest request) {
    request.name().ifPresent(name -> RequestFieldValidator.name("name", name));
    RequestFieldValidator.description("description", request.description());
    RequestFieldValidator.traits(request.traits());
    RequestFieldValidator.newTags("tags", request.tags());
  }

  private static List<Snapshot> requireSnapshots(
      AccountScopedLookup lookup, RegionId region, List<String> snapshotIds) {
    if (snapshotIds.isEmpty()
        || snapshotIds.size() > SnapshotGeometry.MAX_DISKS
        || new HashSet<>(snapshotIds).size() < snapshotIds.size()) {
      throw new RefusedException(RefusalReason.WRONG_DISKS, "snapshotIds", snapshotIds.size());
    }
    List<Snapshot> snapshots =
        snapshotIds.stream().map(id -> requireSnapshot(lookup, region, id)).toList();
    if (snapshots.stream().map(Snapshot::keyReference).distinct().count() > 1) {
      throw new RefusedException(RefusalReason.DIFFERENT_KEYS, "snapshotIds");
    }
    return snapshots;
  }

  private static Snapshot requireSnapshot(AccountScopedLookup lookup, RegionId region, String id) {
    Snapshot snapshot =
        lookup
            .snapshot(id)
            .filter(candidate -> candidate.region().equals(region))
            .orElseThrow(
                () -> new RefusedException(RefusalReason.NO_SUCH_SNAPSHOT, "snapshotIds", id));
    ImageUsabilityValidator.require(lookup.state(), "snapshotIds", snapshot);
    return snapshot;
  }
}
