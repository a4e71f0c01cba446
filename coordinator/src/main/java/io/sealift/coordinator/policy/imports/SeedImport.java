package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.retention.DeletionValidator;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An import that uploads an existing version directly into a region, to avoid copying it over the
 * network from another region.
 *
 * @param original an existing image of the version; see {@link #originals}
 * @param replaced the region's running, failed or lost image of the version
 */
public record SeedImport(Image original, Optional<Image> replaced) {
  /**
   * Plans a seed import of the version into the region. Returns empty if the region already has the
   * version, or if seeding is not allowed.
   *
   * @param isInScope whether the scope of the importing access key covers an image
   */
  static Optional<SeedImport> of(
      ImageVersions versions, VersionId version, RegionId region, Predicate<Image> isInScope) {
    Optional<Image> existingImage = versions.in(version, region);
    if (Restore.awaitsComparison(versions.state(), region)
        || existingImage
            .filter(image -> !image.isBeingCreated() && !ImageVersions.isFailedOrLost(image))
            .isPresent()) {
      return Optional.empty();
    }
    // Allow the seed only if the region will get the version anyway, or the access key may read it.
    // Otherwise someone could fake the upload, and a repair would then send them the real data.
    boolean isWanted =
        existingImage.filter(Image::isBeingCreated).isPresent()
            || versions
                .rule()
                .map(rule -> RetainedVersions.of(versions, rule))
                .filter(retained ->
                    retained.wanted().contains(version) && retained.wants(version, region))
                .isPresent();
    return originals(versions, version)
        .filter(image -> isWanted || isInScope.test(image))
        .findFirst()
        .map(original -> new SeedImport(original, existingImage));
  }

  /**
   * Returns the version's usable images. If there are none, returns its lost and damaged images,
   * because their records still hold the digest.
   */
  static Stream<Image> originals(ImageVersions versions, VersionId version) {
    return versions.images(version).anyMatch(versions::isUsable)
        ? versions.images(version).filter(versions::isUsable)
        : versions
            .images(version)
            .filter(image -> image.isFinished() && image.status() != ImageStatus.AVAILABLE);
  }

  /**
   * Returns the image that this seed replaces, if it can be deleted at the start of the import
   * instead of at its end.
   *
   * <p>Empty for a lost image if the version has no available image elsewhere. If the lost image
   * were already deleted, cancelling the import could leave the version without any image. That
   * would delete the version, its signatures and its replication rule.
   */
  public Optional<Image> replacedAtStart() {
    return replaced.filter(
        image -> !image.isFinished() || original.status() == ImageStatus.AVAILABLE);
  }

  /**
   * Refuses the seed if the region's image of the version is already being imported, or is being
   * copied with a different encryption key than {@code key}.
   */
  void requireReplaceable(ClusterState state, KeyReference key) {
    replaced
        .filter(ImageVersions::isFailedOrLost)
        .ifPresent(image -> DeletionValidator.requireUnused(state, image));
    Optional<Image> running = replaced.filter(Image::isBeingCreated);
    if (running.filter(Image::onlyClaimsDigest).isPresent()) {
      throw new RefusedException(
          RefusalReason.IMAGE_BEING_IMPORTED,
          "name",
          running.get().imageId(),
          running.get().jobId());
    }
    if (running.filter(copy -> !copy.keyReference().equals(key)).isPresent()) {
      throw new RefusedException(
          RefusalReason.VERSION_HAS_OTHER_KEY,
          "keyId",
          running.get().region(),
          original.version(),
          KeyDisplayNames.nameOf(state, running.get().keyReference()));
    }
  }
}
