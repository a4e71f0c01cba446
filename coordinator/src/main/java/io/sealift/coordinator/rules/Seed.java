package io.sealift.coordinator.rules;

import io.sealift.api.Build;
import io.sealift.api.Reason;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.Mismatch;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.copy.KeyReference;
import io.sealift.copy.RegionId;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An import that fills an existing version in a region, so that the version need not cross the
 * region's link.
 *
 * @param original a usable image of the version, in another region
 * @param replaced the region's running, failed or lost image of the version
 */
public record Seed(Image original, Optional<Image> replaced) {
  /**
   * Finds the version that an import fills. A disk may travel for days, so that need not be the
   * newest version. But in a region with a newer version, an old build is a new version: that is
   * how a CI job reverts a change.
   *
   * @param isInScope whether the scope of the importing access key covers an image
   */
  static Optional<Seed> find(
      FamilyVersions family, RegionId region, Build build, Predicate<Image> isInScope) {
    if (Restore.holds(family.state(), region)) {
      return Optional.empty();
    }
    boolean hasNewer = false;
    for (Version version : family.newestFirst().toList()) {
      Optional<Image> here = family.in(version.id(), region);
      boolean hasIt =
          here.filter(image -> !image.isBeingMade() && !FamilyVersions.isVacant(image)).isPresent();
      if (!hasIt && (!hasNewer || here.filter(Image::isBeingMade).isPresent())) {
        // The digest is only a claim, and a repair would give the region the version's bytes. So
        // the key must be allowed to read the version, or the region must get it anyway.
        boolean isWanted =
            here.isPresent() || family.rule().filter(rule -> rule.covers(region)).isPresent();
        Optional<Image> original =
            equalImages(family, version.id(), build)
                .filter(image -> isWanted || isInScope.test(image))
                .findFirst();
        if (original.isPresent()) {
          return Optional.of(new Seed(original.get(), here));
        }
      }
      hasNewer |= hasIt;
    }
    return Optional.empty();
  }

  /**
   * Returns the usable images of a version that have this build. A reported image does not count,
   * so that an import can replace a forged one.
   */
  static Stream<Image> equalImages(FamilyVersions family, VersionId version, Build build) {
    return family
        .images(version)
        .filter(image -> image.build(family.state()).filter(build::matches).isPresent())
        .filter(
            image -> family.isUsable(image) && !Mismatch.isReportedByOwner(family.state(), image));
  }

  /** Refuses to replace another import, or a copy that has another key than the import asks for. */
  void requireReplaceable(ClusterState state, KeyReference key) {
    replaced
        .filter(FamilyVersions::isVacant)
        .ifPresent(old -> DeletionRules.requireUnused(state, old));
    Optional<Image> running = replaced.filter(Image::isBeingMade);
    if (running.filter(Image::onlyClaimsDigest).isPresent()) {
      throw new RefusedException(
          Reason.IMAGE_BEING_IMPORTED, "name", running.get().imageId(), running.get().jobId());
    }
    if (running.filter(copy -> !copy.keyReference().equals(key)).isPresent()) {
      throw new RefusedException(
          Reason.VERSION_HAS_OTHER_KEY,
          "keyId",
          running.get().region(),
          original.version(),
          KeyAlias.nameOf(state, running.get().keyReference()));
    }
  }
}
