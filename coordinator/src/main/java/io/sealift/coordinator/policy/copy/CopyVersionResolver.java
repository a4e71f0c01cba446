package io.sealift.coordinator.policy.copy;

import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.policy.imports.BootFacts;
import io.sealift.coordinator.policy.imports.ImportRequestValidator;
import io.sealift.coordinator.policy.imports.NextVersionValidator;
import io.sealift.coordinator.policy.retention.DeletionValidator;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which name and version number a copied image gets. A region may have only one image of
 * each version.
 *
 * @param targets all target regions of the request; the copies in them get the same version number
 */
record CopyVersionResolver(
    ClusterState state, AccountId account, Set<CopyOption> options, List<RegionId> targets) {

  /**
   * Returns the name and number of the copy of {@code source}, such as {@code web:7}. Empty if the
   * copy stays unnamed, which happens with {@code ALWAYS_NEW_IMAGE} and no {@code name}.
   */
  Optional<VersionId> resolve(String field, Image source, Optional<String> name, RegionId region) {
    boolean isOwn = source.account().equals(account);
    String sourceName = source.version().nameId().name();
    if (options.contains(CopyOption.ALWAYS_NEW_IMAGE)) {
      return name.map(requestedName ->
          isOwn && requestedName.equals(sourceName)
              ? requireAbsentInRegion(field, source.version(), region)
              : VersionNumbering.unusedIn(state, versionUnderName(requestedName, source), region));
    }
    if (isOwn
        && name.filter(requestedName ->
                !requestedName.equals(sourceName)
                    && !requestedName.equals(source.attributes().name()))
            .isEmpty()) {
      return Optional.of(source.version());
    }
    name.ifPresent(requestedName -> ImageReference.requireNewName(field + ".name", requestedName));
    VersionId version = versionUnderName(name.orElse(sourceName), source);
    ImageVersions versions = new ImageVersions(state, version.nameId());
    // Require an explicit name if a copy of a shared image would become a new version of the
    // caller's own image. The sharing account chooses the source's name, and can change it at any
    // time.
    if (name.isEmpty()
        && versions.find(version.number()).isEmpty()
        && versions.newestFirst().findAny().isPresent()) {
      throw RefusedException.conflict(
          field + ".name",
          "you have an image %s, too; give the copy a name, also if it is to be the next version of that one"
              .formatted(sourceName));
    }
    if (versions.find(version.number()).isEmpty()) {
      source
          .build(state)
          .ifPresent(build ->
              ImportRequestValidator.requireNotWithdrawn(
                  state, versions.id(), field + ".name", build));
      BootFacts.ofNewest(versions)
          .ifPresent(previous -> requireBootFactsPreserved(field, source, previous));
      Optional<String> conflict = NextVersionValidator.contentConflict(versions, source);
      if (conflict.isPresent()) {
        throw RefusedException.conflict(
            field + ".name",
            conflict.get() + "; if that is intended, import its file, and allow that check");
      }
    }
    return Optional.of(version);
  }

  /**
   * Refuses a copy that would change the architecture, or drop boot facts of the name's previous
   * version. A copy has exactly the boot facts of its source, and inherits none.
   */
  private void requireBootFactsPreserved(String field, Image source, BootFacts previous) {
    BootFacts facts = BootFacts.of(state, source);
    Optional<String> lostFacts = previous.missingIn(facts.traits());
    if (lostFacts.isPresent()) {
      throw RefusedException.conflict(
          field + ".name",
          ("%s has %s, which a copy of %s would lose; import the disk as %s, or state"
                  + " these values at the import of the source")
              .formatted(
                  previous.version(),
                  lostFacts.get(),
                  source.version(),
                  previous.version().nameId().name()));
    }
    Optional<String> conflict =
        NextVersionValidator.architectureConflict(facts.architecture(), previous);
    if (conflict.isPresent()) {
      throw RefusedException.conflict(field + ".name", conflict.get());
    }
  }

  private VersionId versionUnderName(String name, Image source) {
    return VersionNumbering.forCopy(state, new ImageNameId(account, name), source, targets);
  }

  /**
   * Returns the version, or refuses the copy if the region already has an image of it. Giving the
   * copy a new version number instead would make old content the latest version.
   */
  private VersionId requireAbsentInRegion(String field, VersionId version, RegionId region) {
    if (new ImageVersions(state, version.nameId())
        .in(version, region)
        .filter(image -> !ImageVersions.isFailedOrLost(image))
        .isPresent()) {
      throw new RefusedException(
          RefusalReason.NAME_TAKEN, field + ".name", version.nameId().name(), region);
    }
    return version;
  }

  /**
   * Returns the region's existing image of the version, if any. A usable image makes the copy
   * unnecessary; a failed or lost image is replaced by the copy.
   *
   * @param acceptableKeys the encryption keys that a usable image may have; with another key, the
   *     copy is refused
   */
  Optional<Image> findExistingImage(
      String field, VersionId version, RegionId region, List<KeyReference> acceptableKeys) {
    Optional<Image> existingImage = new ImageVersions(state, version.nameId()).in(version, region);
    existingImage.ifPresent(image -> requireReusableOrReplaceable(field, image, acceptableKeys));
    return existingImage;
  }

  private void requireReusableOrReplaceable(
      String field, Image image, List<KeyReference> acceptableKeys) {
    if (ImageVersions.isFailedOrLost(image)) {
      DeletionValidator.requireUnused(state, image);
      return;
    }
    if (!acceptableKeys.contains(image.keyReference())) {
      throw new RefusedException(
          RefusalReason.VERSION_HAS_OTHER_KEY,
          field + ".keyId",
          image.region(),
          image.version(),
          KeyDisplayNames.nameOf(state, image.keyReference()));
    }
    if (image.isBeingCreated()) {
      throw new RefusedException(
          RefusalReason.COPY_RUNNING, field + ".region", image.jobId(), image.region());
    }
    Optional<String> problem = UnusableReason.of(state, image).map(UnusableReason::reason);
    if (problem.isEmpty() && Restore.awaitsComparison(state, image.region())) {
      problem = Optional.of(Restore.AWAITING_COMPARISON_MESSAGE);
    }
    if (problem.isPresent()) {
      throw RefusedException.conflict(
          field + ".region",
          "region %s has %s, but it cannot be used: %s"
              .formatted(image.region(), image.version(), problem.get()));
    }
  }
}
