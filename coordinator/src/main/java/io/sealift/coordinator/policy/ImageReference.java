package io.sealift.coordinator.policy;

import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A user's name for an image: {@code web}, {@code web:latest}, {@code web:7}, {@code web@DIGEST},
 * {@code ACCOUNT/web:7}, or an id. A name without an account is always the caller's own.
 *
 * @param number empty for the latest version; 0 if no version fits
 * @param image present if the user gave an id
 * @param inScope the regions that a refusal may name
 */
public record ImageReference(
    ImageVersions versions,
    Optional<Integer> number,
    Optional<Image> image,
    Predicate<RegionId> inScope) {

  private static final Pattern ID_PATTERN = Pattern.compile(ImageId.PREFIX + "[a-z0-9]{20}");
  private static final String FIELD = "imageId";
  private static final int MAX_VERSION_DIGITS = 9;
  private static final int MAX_LISTED_VERSIONS = 12;

  public ImageReference(ImageVersions versions, Optional<Integer> number, Optional<Image> image) {
    this(versions, number, image, _ -> true);
  }

  public ImageReference within(Predicate<RegionId> scope) {
    return new ImageReference(versions, number, image, scope);
  }

  /**
   * Resolves an image's id or name. Empty if the caller sees no such image.
   *
   * @throws RefusedException with {@code INVALID} if the text has a malformed digest
   */
  public static Optional<ImageReference> find(ClusterState state, AccountId caller, String text) {
    Optional<Image> byId =
        state.image(text).filter(image -> state.images().relation(caller, image).isPresent());
    if (byId.isPresent()) {
      VersionId version = byId.get().version();
      return Optional.of(
          new ImageReference(
              new ImageVersions(state, version.nameId(), caller),
              Optional.of(version.number()),
              byId));
    }
    if (looksLikeId(text)) {
      return Optional.empty();
    }
    return ImageName.parse(text).flatMap(name -> find(state, caller, name));
  }

  private static Optional<ImageReference> find(
      ClusterState state, AccountId caller, ImageName name) {
    Optional<ImageDigest> digest = name.digest().map(ImageReference::parseDigest);
    Optional<Integer> number =
        name.version()
            .filter(digits -> !digits.equals("latest"))
            .map(digits -> digits.length() > MAX_VERSION_DIGITS ? 0 : Integer.parseInt(digits));
    return (name.account().isEmpty()
            ? Optional.of(caller)
            : name.account().flatMap(state::account).map(Account::accountId))
        .map(owner -> new ImageVersions(state, new ImageNameId(owner, name.name()), caller))
        .filter(versions -> versions.newestFirst().findAny().isPresent())
        .map(versions ->
            new ImageReference(
                versions,
                digest
                    .map(requestedDigest ->
                        versions
                            .withDigest(requestedDigest)
                            .findFirst()
                            .map(Version::number)
                            .orElse(0))
                    .or(() -> number),
                Optional.empty()));
  }

  private static ImageDigest parseDigest(String text) {
    try {
      return new ImageDigest(text);
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(FIELD, "the digest after @ " + e.getMessage())
          .remedy("to see the digest of a file", "image digest", "FILE");
    }
  }

  /**
   * Resolves an image's id or name.
   *
   * @throws RefusedException with {@code NO_SUCH_IMAGE} if the caller sees no such image, or {@code
   *     INVALID} for a malformed digest
   */
  public static ImageReference require(ClusterState state, AccountId caller, String text) {
    return find(state, caller, text).orElseThrow(() -> AccountScopedLookup.noImage(text));
  }

  /**
   * Resolves the id or name of an image that the caller must own.
   *
   * @throws RefusedException with {@code NOT_PERMITTED} if the image is only shared with the caller
   */
  public static ImageReference requireOwn(ClusterState state, AccountId caller, String text) {
    ImageReference reference = require(state, caller, text);
    if (!reference.versions.id().account().equals(caller)) {
      throw RefusedException.notPermitted(
          FIELD, "only the owner of %s can change it".formatted(text));
    }
    return reference;
  }

  /**
   * Whether the text has the form of an image id. Such a text is never looked up as a name, so that
   * the id of a deleted image cannot resolve to a different image.
   */
  private static boolean looksLikeId(String text) {
    return ID_PATTERN.matcher(text).matches();
  }

  /**
   * Refuses a new image name that looks like an image id, or like a version such as {@code web:7}.
   * The ECS API allows such names, and skips this check.
   */
  public static void requireNewName(String field, String name) {
    if (looksLikeId(name)) {
      throw RefusedException.invalid(field, "looks like the id of an image; choose another name");
    }
    if (ImageName.hasVersion(name)) {
      throw RefusedException.invalid(
          field,
          "must not end in \":%s\", because Sealift numbers the versions; use a label"
              .formatted(name.substring(name.lastIndexOf(':') + 1)));
    }
  }

  /**
   * Returns the version if the user's text selects one, as {@code web:7} and {@code web:latest} do.
   * Empty for a bare name such as {@code web}.
   */
  public Optional<VersionId> explicitVersion(String text) {
    return number.isPresent() || ImageName.hasVersion(text)
        ? Optional.of(version().id())
        : Optional.empty();
  }

  /**
   * Returns the named version, or the latest.
   *
   * @throws RefusedException with {@code NOT_FOUND} if the version does not exist, or none is
   *     released
   */
  public Version version() {
    if (number.isEmpty()) {
      return versions
          .latest()
          .or(() -> newestMarkedReleased(_ -> true))
          .orElseThrow(() -> noReleasedVersionError(RefusalReason.NOT_FOUND, ""));
    }
    return number
        .filter(requestedNumber -> requestedNumber > 0)
        .flatMap(versions::find)
        .orElseThrow(() ->
            RefusedException.notFound(
                FIELD,
                "%s has no such version; there are: %s".formatted(name(), describeVersions())));
  }

  /**
   * Returns the referenced image in a region. A reference without a version number resolves to the
   * newest released version that the region has, or in a pilot region to a ready one.
   *
   * @throws RefusedException with {@code NOT_IN_REGION} if the region lacks the version, or {@code
   *     NOT_FOUND} if the version does not exist or the id belongs to another region
   */
  public Image in(RegionId region) {
    if (image.isPresent()) {
      return image
          .filter(candidate -> candidate.region().equals(region))
          .orElseThrow(() ->
              RefusedException.notFound(
                  FIELD,
                  "image %s is in region %s, not in %s"
                      .formatted(image.get().imageId(), image.get().region(), region)));
    }
    if (number.isEmpty()) {
      return versions
          .latestIn(region)
          .or(() ->
              newestMarkedReleased(version -> versions.in(version.id(), region).isPresent())
                  .flatMap(version -> versions.in(version.id(), region)))
          .orElseThrow(
              () -> noReleasedVersionError(RefusalReason.NOT_IN_REGION, " in region " + region));
    }
    return exactlyIn(region);
  }

  /**
   * Returns the region's image of the referenced version, without falling back to an older version
   * if the region is behind.
   *
   * @throws RefusedException with {@code NOT_IN_REGION} if the region lacks the version, or {@code
   *     NOT_FOUND} if the version does not exist
   */
  public Image exactlyIn(RegionId region) {
    VersionId version = version().id();
    return versions.in(version, region).orElseThrow(() -> notInRegionError(region, version));
  }

  private RefusedException notInRegionError(RegionId region, VersionId version) {
    List<RegionId> otherRegions =
        versions.images(version).map(Image::region).filter(inScope).sorted().distinct().toList();
    return new RefusedException(
        RefusalReason.NOT_IN_REGION,
        FIELD,
        "region %s does not have %s%s"
            .formatted(
                region,
                version,
                otherRegions.isEmpty() ? "" : "; it is in: " + ShortList.of(otherRegions)));
  }

  /**
   * Returns the newest image that these regions have for this reference, a usable one if possible.
   * A bare name means the pilots' version only if all the regions are pilots.
   *
   * @throws RefusedException as {@link #in} does, if no region has one
   */
  public Image inAnyOf(List<RegionId> regions) {
    Optional<RegionId> nonPilotRegion =
        regions.stream().filter(region -> !versions.pilots().contains(region)).findFirst();
    return regions.stream()
        .flatMap(region ->
            (number.isEmpty()
                    ? (nonPilotRegion.isEmpty() ? versions.latestIn(region) : releasedIn(region))
                    : image.or(() -> versions.in(version().id(), region)))
                .stream())
        .max(
            Comparator.<Image>comparingInt(candidate -> candidate.version().number())
                .thenComparing(versions::isUsable))
        .orElseGet(() -> in(nonPilotRegion.orElse(regions.get(0))));
  }

  private Optional<Image> releasedIn(RegionId region) {
    return versions
        .newestFirst()
        .filter(versions::isReleased)
        .flatMap(version -> versions.in(version.id(), region).filter(Image::isFinished).stream())
        .findFirst();
  }

  /**
   * Returns the best image of the referenced version in any region. Prefers, in this order: a
   * usable image, a region with a running agent, an open region, a relayed one, and the oldest
   * image.
   */
  public Image anywhere(Predicate<RegionId> hasAgent, Function<RegionId, Reachability> links) {
    return image.orElseGet(() ->
        versions
            .images(version().id())
            .min(
                Comparator.<Image, Boolean>comparing(candidate -> !versions.isUsable(candidate))
                    .thenComparing(candidate -> !hasAgent.test(candidate.region()))
                    .thenComparing(candidate -> links.apply(candidate.region()).rank())
                    .thenComparing(candidate -> !candidate.isFinished())
                    .thenComparing(candidate -> candidate.source().isPresent())
                    .thenComparing(Image::createdAt)
                    .thenComparing(Image::imageId))
            .orElseThrow());
  }

  /**
   * Returns a warning for the user if the resolved image is withdrawn, or if a name without a
   * version number resolved to it although it is unreleased or a newer version exists.
   */
  public Optional<String> notice(Image resolved) {
    if (Version.of(versions.state(), resolved.version()).has(Version.Status.WITHDRAWN)) {
      return Optional.of(resolved.version() + " is withdrawn");
    }
    if (number.isEmpty()
        && Version.of(versions.state(), resolved.version()).has(Version.Status.READY)) {
      return Optional.of(
          "%s is not released yet; %s uses it as a pilot"
              .formatted(resolved.version(), resolved.region()));
    }
    return versions
        .latest()
        .filter(latest -> number.isEmpty() && latest.number() > resolved.version().number())
        .map(latest ->
            "region %s is behind: it has %s, and the latest is %s"
                .formatted(resolved.region(), resolved.version(), latest.id()))
        .or(() -> newerVersionNotice(resolved));
  }

  private Optional<String> newerVersionNotice(Image resolved) {
    return versions
        .newestFirst()
        .takeWhile(version -> number.isEmpty() && version.number() > resolved.version().number())
        .filter(version -> version.status().isOpen())
        .filter(version -> !versions.images(version.id()).allMatch(ImageVersions::isFailedOrLost))
        .findFirst()
        .map(version ->
            "%s is newer, but not released yet; this is %s"
                .formatted(version.id(), resolved.version()));
  }

  /**
   * Returns the newest matching version with the status {@code RELEASED}, even if none of its
   * images is finished. This fallback lets the error message say that the image is unfinished or
   * has failed.
   */
  private Optional<Version> newestMarkedReleased(Predicate<Version> filter) {
    return versions
        .newestFirst()
        .filter(version -> version.has(Version.Status.RELEASED))
        .filter(filter)
        .findFirst();
  }

  private RefusedException noReleasedVersionError(RefusalReason reason, String where) {
    return new RefusedException(
            reason,
            FIELD,
            "%s has no released version%s; its versions are: %s"
                .formatted(name(), where, describeVersions()))
        .remedy("to see their regions", "image list");
  }

  private String name() {
    return versions.id().name();
  }

  /** Returns the newest versions as a comma-separated list for error messages. */
  public String describeVersions() {
    List<String> newestVersions =
        versions
            .newestFirst()
            .limit(MAX_LISTED_VERSIONS + 1)
            .map(version -> version.id().toString())
            .toList();
    return newestVersions.size() > MAX_LISTED_VERSIONS
        ? String.join(", ", newestVersions.subList(0, MAX_LISTED_VERSIONS)) + " and older ones"
        : String.join(", ", newestVersions);
  }
}
