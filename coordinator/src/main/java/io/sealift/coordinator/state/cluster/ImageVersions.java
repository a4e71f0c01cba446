package io.sealift.coordinator.state.cluster;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.publisher.PublisherSignature;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Queries the versions of one image name. All APIs use this class to resolve {@code latest}.
 *
 * @param viewer the querying account, which sees only its own images and those shared with it
 */
public record ImageVersions(ClusterState state, ImageNameId id, AccountId viewer) {

  /**
   * Orders the images of one version in one region, the best last. After a restore, a region can
   * have two of them.
   */
  private static final Comparator<Image> BY_USEFULNESS =
      Comparator.<Image, Boolean>comparing(image -> image.status() == ImageStatus.AVAILABLE)
          .thenComparing(image -> !isFailedOrLost(image))
          .thenComparing(Image::createdAt)
          .thenComparing(Image::imageId);

  public ImageVersions(ClusterState state, ImageNameId id) {
    this(state, id, id.account());
  }

  public Optional<ReplicationRule> rule() {
    return ImageNameRecord.of(state, id).rule();
  }

  public Stream<Version> newestFirst() {
    return state.names().numbers(id).flatMap(number -> find(number).stream());
  }

  public Optional<Version> find(int number) {
    if (!VersionId.isNumber(number) || images(id.version(number)).findAny().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(Version.of(state, id.version(number)));
  }

  /** Returns the highest version number ever assigned under this name, or 0 if there is none. */
  public int highestNumber() {
    return Math.max(
        ImageNameRecord.of(state, id).deletedUpTo(),
        state.names().numbers(id).findFirst().orElse(0));
  }

  public Stream<Image> images(VersionId version) {
    boolean maySeeAny =
        viewer.equals(version.nameId().account())
            || state.shares().hasSingleImages()
            || state.shares().covering(version).anyMatch(share -> share.account().equals(viewer));
    return maySeeAny
        ? state.names().images(version).stream().filter(this::isVisible)
        : Stream.empty();
  }

  private boolean isVisible(Image image) {
    return state.images().relation(viewer, image).isPresent();
  }

  public Optional<Image> in(VersionId version, RegionId region) {
    return state.names().images(version).stream()
        .filter(image -> image.region().equals(region) && isVisible(image))
        .max(BY_USEFULNESS);
  }

  /** Returns the creation time of the version's first image. The version must exist. */
  public Instant createdAt(VersionId version) {
    return Stream.concat(
            Version.of(state, version).createdAt().stream(), images(version).map(Image::createdAt))
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /**
   * Returns the region that the version came from: the one into which its oldest image was imported
   * or, if that image is a copy, the one from which it was copied.
   */
  public RegionId originRegion(VersionId version) {
    Image oldest =
        images(version)
            .min(
                Comparator.comparing(Image::createdAt)
                    .thenComparing(image -> image.source().isPresent()))
            .orElseThrow();
    return oldest.source().map(Image.Source::region).orElse(oldest.region());
  }

  /** Whether the image has failed or is lost, so that a new copy takes its place. */
  public static boolean isFailedOrLost(Image image) {
    return image.status() == ImageStatus.CREATE_FAILED || image.status() == ImageStatus.LOST;
  }

  /**
   * Returns the copy that replaced a failed or lost image. The old image still exists if it has a
   * hold. An unfinished import does not count, because nothing can read it.
   */
  public Optional<Image> replacement(Image image) {
    return isFailedOrLost(image)
        ? in(image.version(), image.region())
            .filter(other -> !isFailedOrLost(other) && !other.onlyClaimsDigest())
        : Optional.empty();
  }

  /**
   * Whether any image of the version was created successfully, even if it has been damaged or lost
   * since.
   */
  public boolean isFinished(Version version) {
    return images(version.id()).anyMatch(Image::isFinished);
  }

  /**
   * Whether the version is released and finished, so that a name without a number can resolve to
   * it.
   */
  public boolean isReleased(Version version) {
    return version.has(Status.RELEASED) && isFinished(version);
  }

  /**
   * Returns the highest released version, even if it is damaged or its key is disabled. Users must
   * never silently get an older version.
   */
  public Optional<Version> latest() {
    return newestFirst().filter(this::isReleased).findFirst();
  }

  /** Returns the versions above {@code latest} that may still be released, the newest first. */
  public Stream<Version> unreleased() {
    return newestFirst()
        .takeWhile(version -> !isReleased(version))
        .filter(version -> !version.has(Status.WITHDRAWN) && !version.has(Status.RELEASED));
  }

  public List<RegionId> pilots() {
    return rule().map(ReplicationRule::pilotRegions).orElse(List.of());
  }

  /** Returns the highest {@code READY} version above {@code latest}. Pilots use it already. */
  public Optional<Version> ready() {
    return newestFirst()
        .takeWhile(version -> !isReleased(version))
        .filter(version -> version.has(Status.READY) && isFinished(version))
        .findFirst();
  }

  /** Whether the bare name can mean this version in the region, once the region has it. */
  public boolean isOfferedIn(Version version, RegionId region) {
    return (version.has(Status.RELEASED)
            || (version.has(Status.READY) && pilots().contains(region)))
        && isFinished(version);
  }

  /** Returns the version that the region's hosts should have: {@code latest}, or the pilots'. */
  public Optional<Version> offeredIn(RegionId region) {
    return newestFirst().filter(version -> isOfferedIn(version, region)).findFirst();
  }

  /** Returns the image of the highest offered version that is present in the region. */
  public Optional<Image> latestIn(RegionId region) {
    return newestFirst()
        .filter(version -> isOfferedIn(version, region))
        .flatMap(version -> in(version.id(), region).filter(Image::isFinished).stream())
        .findFirst();
  }

  /** Returns the numbers of the newer versions that are offered in the region. */
  public List<Integer> offeredAfter(VersionId version, RegionId region) {
    return newestFirst()
        .takeWhile(other -> other.number() > version.number())
        .filter(other -> isOfferedIn(other, region))
        .map(Version::number)
        .toList();
  }

  /** Counts the released or waiting versions that are newer than the region's newest usable one. */
  public int versionsBehind(RegionId region) {
    return (int)
        newestFirst()
            .filter(version ->
                isReleased(version) || (version.status().isOpen() && isFinished(version)))
            .takeWhile(version -> in(version.id(), region).filter(this::seemsUsable).isEmpty())
            .count();
  }

  /**
   * Whether the replication rule should replace a lost image of this version, even in a region that
   * the rule does not cover.
   *
   * <p>True if the region's image of the version is lost, or the rule has already started a job to
   * replace it. If the journal has no such image, true if the region has lost an older version that
   * was imported there. That happens after a restore: the region probably had this version too, but
   * the backup is too old to list it. The same holds for a version that has come back from another
   * region, if this region imported it and has had another store since.
   */
  public boolean needsRefill(VersionId version, RegionId region) {
    return in(version, region)
        .map(image ->
            image.status() == ImageStatus.LOST
                || Version.of(state, version).copyTo(region).isPresent())
        .orElseGet(() -> hasLostOlderImport(version, region) || wasInLostStore(version, region));
  }

  private boolean wasInLostStore(VersionId version, RegionId region) {
    return Version.of(state, version).recovery().filter(Version.Recovery::refills).isPresent()
        && originRegion(version).equals(region)
        && RegionStore.of(state, region)
            .flatMap(RegionStore::replacedAt)
            .filter(createdAt(version)::isBefore)
            .isPresent();
  }

  private boolean hasLostOlderImport(VersionId version, RegionId region) {
    return state.images().ownedBy(id.account()::equals, region, ImageStatus.LOST).stream()
        .map(Image::version)
        .filter(lost -> lost.nameId().equals(id) && lost.number() < version.number())
        .anyMatch(lost -> originRegion(lost).equals(region));
  }

  /**
   * Like {@link #regionsLacking}, for what people are shown: it trusts a restored journal's
   * records.
   */
  public List<RegionId> regionsSeemingToLack(VersionId version, List<RegionId> regions) {
    return regions.stream()
        .filter(region -> in(version, region).filter(this::seemsUsable).isEmpty())
        .toList();
  }

  /** Returns those of the regions that have no usable image of the version. */
  public List<RegionId> regionsLacking(VersionId version, List<RegionId> regions) {
    return regions.stream()
        .filter(region -> in(version, region).filter(this::isUsable).isEmpty())
        .toList();
  }

  /**
   * Whether every required region has a usable image of the version. If no region is required, a
   * usable image must exist in at least one region.
   */
  public boolean isComplete(VersionId version, List<RegionId> required) {
    return regionsLacking(version, required).isEmpty() && images(version).anyMatch(this::isUsable);
  }

  /**
   * Returns the regions that prevent a rollback to this version. A required region prevents it if
   * the rollback would leave that region without a released version. If all images of the version
   * are unusable, returns the regions of those images.
   */
  public List<RegionId> rollbackObstacles(VersionId version, List<RegionId> required) {
    if (images(version).noneMatch(this::isUsable)) {
      return images(version).map(Image::region).distinct().sorted().toList();
    }
    return regionsLacking(version, required).stream()
        .filter(region ->
            hasReleased(region, number -> number > version.number())
                && !hasReleased(region, number -> number < version.number()))
        .toList();
  }

  private boolean hasReleased(RegionId region, IntPredicate numberFilter) {
    return newestFirst()
        .filter(version -> numberFilter.test(version.number()) && version.has(Status.RELEASED))
        .flatMap(version -> in(version.id(), region).stream())
        .anyMatch(this::isUsable);
  }

  /**
   * Whether a decision may rely on the image. After a restore, its region must confirm it first.
   */
  public boolean isUsable(Image image) {
    return seemsUsable(image) && !Restore.awaitsComparison(state, image.region());
  }

  /** Whether the journal knows nothing against the image. Only for what people are shown. */
  public boolean seemsUsable(Image image) {
    return image.status() == ImageStatus.AVAILABLE && UnusableReason.of(state, image).isEmpty();
  }

  /**
   * Returns the version's digest, or empty if all its images have failed. See {@link Image#digest}.
   */
  public Optional<ImageDigest> digest(VersionId version) {
    return images(version).flatMap(image -> image.digest(state).stream()).findFirst();
  }

  /**
   * Returns the builds of the version's images, except the unverified one of an unfinished import.
   */
  public Stream<Build> builds(VersionId version) {
    return images(version)
        .filter(image -> !image.onlyClaimsDigest())
        .flatMap(image -> image.build(state).stream());
  }

  /**
   * Returns the builds of the version's images, including the unverified build of an unfinished
   * import.
   */
  public Stream<Build> claimedBuilds(VersionId version) {
    return images(version).flatMap(image -> image.build(state).stream());
  }

  /**
   * Returns the publisher signatures that are valid for every image of the version. The images can
   * differ, because the ECS API can change the boot facts of a single image.
   */
  public Stream<PublisherSignature> signatures(Version version) {
    return version.signatures().stream()
        .filter(signature ->
            claimedBuilds(version.id())
                .allMatch(build -> signature.matches(version.id().statement(build))));
  }

  /** Whether the name's rule requires a signature that the version lacks. */
  public boolean lacksSignature(Version version) {
    return rule().filter(rule -> !isAcceptedBy(rule, version)).isPresent();
  }

  /**
   * Returns this version and all other versions with the same build, including unfinished imports,
   * oldest first.
   */
  public List<Version> withSameBuild(Version version) {
    List<Build> versionBuilds = normalizedBuilds(version.id()).toList();
    return newestFirst()
        .filter(other ->
            other.number() == version.number()
                || normalizedBuilds(other.id()).anyMatch(versionBuilds::contains))
        .sorted(Comparator.comparingInt(Version::number))
        .toList();
  }

  private Stream<Build> normalizedBuilds(VersionId version) {
    return claimedBuilds(version).map(Build::normalized).distinct();
  }

  /**
   * Maps each duplicate version to the oldest version with the same build. Includes unfinished
   * imports.
   */
  public Map<VersionId, VersionId> duplicates() {
    Map<Build, VersionId> firstByBuild = new HashMap<>();
    Map<VersionId, VersionId> duplicates = new HashMap<>();
    for (VersionId version : newestFirst().map(Version::id).sorted().toList()) {
      normalizedBuilds(version)
          .map(build -> firstByBuild.computeIfAbsent(build, _ -> version))
          .filter(first -> !first.equals(version))
          .min(Comparator.naturalOrder())
          .ifPresent(first -> duplicates.put(version, first));
    }
    return duplicates;
  }

  /**
   * Returns the versions with this digest, newest first, but with unsigned versions last. {@code
   * NAME@DIGEST} resolves to the first result.
   */
  public Stream<Version> withDigest(ImageDigest digest) {
    return newestFirst()
        .filter(version -> builds(version.id()).map(Build::digest).anyMatch(digest::equals))
        .sorted(Comparator.comparing(version -> version.has(Status.UNSIGNED)));
  }

  /** Whether the version's build equals that of this image. */
  public boolean hasBuildOf(VersionId version, Image image) {
    return image
        .build(state)
        .filter(build -> builds(version).anyMatch(build::isSameAs))
        .isPresent();
  }

  /**
   * Whether any image of the version has exactly these disk digests. The unverified digests of an
   * unfinished import also count.
   */
  public boolean hasDiskDigests(VersionId version, List<DiskDigest> digests) {
    return images(version)
        .map(image -> image.disks(state).map(Snapshot::digest).toList())
        .anyMatch(digests::equals);
  }

  /**
   * Whether a version has the signature that the rule requires. A rule without publisher keys
   * accepts every version, except one already marked {@code UNSIGNED}. That mark shows that
   * signatures were once required, and a restore or rebuild might have lost the rule's keys.
   */
  public boolean isAcceptedBy(ReplicationRule rule, Version version) {
    return rule.trust().isEmpty()
        ? !version.has(Version.Status.UNSIGNED)
        : signatures(version).anyMatch(signature -> rule.signerOf(signature).isPresent());
  }
}
