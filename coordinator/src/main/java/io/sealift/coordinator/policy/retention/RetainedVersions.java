package io.sealift.coordinator.policy.retention;

import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The versions that a rule keeps and copies in each region, at one moment.
 *
 * @param setsByKeepCount the retention result for each distinct {@code keep} count of the rule; an
 *     empty key means that all versions are kept
 * @param isExamined false where {@link #withoutSettled} has left a version out
 */
public record RetainedVersions(
    ImageVersions versions,
    ReplicationRule rule,
    Map<Optional<Integer>, RetentionSets> setsByKeepCount,
    BiPredicate<VersionId, RegionId> isExamined) {
  /**
   * The retention result for all regions that keep the same number of versions.
   *
   * @param wanted the versions to keep, in copy order: the latest, the candidate, then from new to
   *     old
   * @param spared old versions that are neither copied nor deleted. They would normally expire, but
   *     their successors were imported with a possibly stolen access key
   */
  public record RetentionSets(
      Set<VersionId> wanted, Set<VersionId> expired, Set<VersionId> spared) {}

  /**
   * Computes which versions the rule retains: the newest released versions, all versions newer than
   * {@code latest}, and pinned versions.
   */
  public static RetainedVersions of(ImageVersions versions, ReplicationRule rule) {
    return of(versions, rule, versions::isReleased);
  }

  /**
   * Computes the retained versions, using {@code isReleased} to decide which versions count as
   * released. This previews the effect of a release.
   */
  public static RetainedVersions of(
      ImageVersions versions, ReplicationRule rule, Predicate<Version> isReleased) {
    return new RetainedVersions(
        versions,
        rule,
        computeSetsByKeepCount(versions, rule, versions.newestFirst().toList(), isReleased),
        (version, region) -> true);
  }

  /**
   * Computes the retained versions under the name's own rule, but leaves out old versions in the
   * regions where they need no copy and no deletion. So the cost does not grow with the name's
   * history.
   */
  public static RetainedVersions withoutSettled(ImageVersions imageVersions) {
    ReplicationRule rule = imageVersions.rule().orElseThrow();
    UnsettledVersions unsettled = UnsettledVersions.of(imageVersions);
    // Retention counts the newest versions, so they are needed even if they are settled.
    int maxKeep = rule.keepIn().values().stream().reduce(rule.keep().orElse(1), Math::max);
    int oldestCountedNumber =
        imageVersions
            .newestFirst()
            .filter(version ->
                imageVersions.isReleased(version)
                    && isUsable(imageVersions, version)
                    && version.isTrusted())
            .skip(maxKeep - 1L)
            .findFirst()
            .map(Version::number)
            .orElse(0);
    List<Version> versions =
        Stream.concat(
                imageVersions
                    .newestFirst()
                    .takeWhile(version -> version.number() >= oldestCountedNumber),
                unsettled.newestFirst().filter(version -> version.number() < oldestCountedNumber))
            .toList();
    return new RetainedVersions(
        imageVersions,
        rule,
        computeSetsByKeepCount(imageVersions, rule, versions, imageVersions::isReleased),
        (version, region) ->
            version.number() >= oldestCountedNumber || unsettled.contains(version, region));
  }

  private static boolean isUsable(ImageVersions versions, Version version) {
    return versions.images(version.id()).anyMatch(versions::isUsable);
  }

  private static Map<Optional<Integer>, RetentionSets> computeSetsByKeepCount(
      ImageVersions versions,
      ReplicationRule rule,
      List<Version> newestFirst,
      Predicate<Version> isReleased) {
    Map<Optional<Integer>, RetentionSets> setsByKeepCount = new HashMap<>();
    Stream.concat(Stream.of(rule.keep()), rule.keepIn().values().stream().map(Optional::of))
        .distinct()
        .forEach(keep ->
            setsByKeepCount.put(keep, computeSets(versions, rule, keep, newestFirst, isReleased)));
    return setsByKeepCount;
  }

  private static RetentionSets computeSets(
      ImageVersions versions,
      ReplicationRule rule,
      Optional<Integer> keep,
      List<Version> newestFirst,
      Predicate<Version> isReleased) {
    int latestNumber =
        newestFirst.stream().filter(isReleased).findFirst().map(Version::number).orElse(0);
    int remainingToKeep = keep.orElse(Integer.MAX_VALUE);
    int remainingTrustedToKeep = remainingToKeep;
    Set<VersionId> spared = new LinkedHashSet<>();
    List<Version> toCopy = new ArrayList<>();
    Set<VersionId> expired = new LinkedHashSet<>();
    for (Version version : newestFirst) {
      boolean countsTowardKeep = remainingToKeep > 0 && isReleased.test(version);
      boolean isSpared = remainingTrustedToKeep > remainingToKeep && !version.has(Status.WITHDRAWN);
      // Only versions with a usable image count towards the number to keep, so that an unreadable
      // version cannot expire a usable one.
      if (remainingTrustedToKeep > 0 && isReleased.test(version) && isUsable(versions, version)) {
        remainingToKeep = Math.max(0, remainingToKeep - 1);
        remainingTrustedToKeep -= version.isTrusted() ? 1 : 0;
      }
      if (!countsTowardKeep
          && keep.isPresent()
          && version.number() < latestNumber
          && !version.pinned()) {
        (isSpared ? spared : expired).add(version.id());
      } else if ((version.has(Status.RELEASED) || awaitsRelease(versions, rule, version))
          && versions.isFinished(version)) {
        toCopy.add(version);
      }
    }
    toCopy.sort(
        Comparator.<Version, Boolean>comparing(version -> version.number() != latestNumber)
            .thenComparing(version -> !version.has(Status.CANDIDATE)));
    return new RetentionSets(
        new LinkedHashSet<>(toCopy.stream().map(Version::id).toList()), expired, spared);
  }

  /**
   * Whether the version can still be released. Checks its signatures against the given rule instead
   * of relying on the stored status, because a dry run passes a changed rule.
   */
  private static boolean awaitsRelease(
      ImageVersions versions, ReplicationRule rule, Version version) {
    return (version.status().isOpen() || version.has(Status.UNSIGNED))
        && versions.isAcceptedBy(rule, version);
  }

  public RetentionSets in(RegionId region) {
    return Objects.requireNonNull(setsByKeepCount.get(rule.keep(region)));
  }

  /** Returns the versions that at least one region keeps, in the order in which they are copied. */
  public Set<VersionId> wanted() {
    return setsByKeepCount.values().stream()
        .map(RetentionSets::wanted)
        .max(Comparator.comparingInt(Set::size))
        .orElseThrow();
  }

  /**
   * Returns the versions that the region should have, in the order in which they are copied. A
   * region outside the rule gets the newest first, because only an older image that is still lost
   * shows that it had them; see {@link ImageVersions#needsRefill}.
   */
  public List<VersionId> wantedIn(RegionId region) {
    Stream<VersionId> regionVersions = wanted().stream().filter(version -> wants(version, region));
    return (rule.covers(region) ? regionVersions : regionVersions.sorted(Comparator.reverseOrder()))
        .toList();
  }

  /** Whether the replication rule requires a copy of this version in the region. */
  public boolean wants(VersionId version, RegionId region) {
    return isExamined.test(version, region)
        && (rule.covers(region) || versions.needsRefill(version, region))
        && isKeptOnRoute(version, region);
  }

  private boolean isKeptOnRoute(VersionId version, RegionId region) {
    return in(region).wanted().contains(version)
        && RegionSettings.of(versions.state(), region)
            .via()
            .map(hub -> isKeptOnRoute(version, hub))
            .orElse(true);
  }

  /** Returns the regions that should have this version under the replication rule, sorted by id. */
  public List<RegionId> regions(VersionId version) {
    return versions.state().regions().stream().filter(region -> wants(version, region)).toList();
  }

  /** Returns the regions that must receive this version before it can be released. */
  public List<RegionId> awaitedRegions(VersionId version) {
    return AwaitedRegions.of(versions.state(), rule).stream()
        .filter(region -> wants(version, region))
        .toList();
  }

  public boolean isExpired(Image image) {
    return in(image.region()).expired().contains(image.version());
  }

  /** Whether the version has expired in all regions that have it. */
  public boolean isExpired(VersionId version) {
    return versions.images(version).allMatch(this::isExpired);
  }

  /**
   * Returns the reason why retention must keep this image although its version has expired, or
   * empty if the image may be deleted.
   */
  public static Optional<String> protectionReason(ImageVersions versions, Image image) {
    if (Restore.awaitsComparison(versions.state(), image.region())) {
      return Optional.of(Restore.AWAITING_COMPARISON_MESSAGE);
    }
    if (isNewestOfRegion(versions, image)) {
      return Optional.of("this region has no newer released version");
    }
    // All copies of a held version stay, because a repair of the held image needs them.
    if (HoldValidator.isHeld(versions, image.version())) {
      return Optional.of("linked disks hold it");
    }
    try {
      DeletionValidator.requireUnused(versions.state(), image);
      return versions
          .state()
          .references()
          .copiesOf(image.imageId())
          // A paused copy does not protect its source from deletion. Otherwise an account with a
          // share could keep every version forever.
          .filter(copy -> !(copy.state() instanceof TargetState.Paused))
          .findFirst()
          .map(copy -> "account %s copies it".formatted(copy.account()));
    } catch (RefusedException e) {
      return Optional.of(e.refusal().text());
    }
  }

  /**
   * Whether this is the region's newest finished image of the name. Retention keeps that image for
   * the region's hosts, and as the base of the next copy.
   */
  public static boolean isNewestOfRegion(ImageVersions versions, Image image) {
    return image.isFinished()
        && !ImageVersions.isFailedOrLost(image)
        && advancesRegion(versions, image);
  }

  /**
   * Whether the image's region has no usable image of a newer version of the same name. If this
   * image is released, only newer released versions count.
   *
   * <p>Always false if the image is withdrawn or unsigned, or if it is unreleased and its region is
   * outside the replication rule.
   */
  public static boolean advancesRegion(ImageVersions versions, Image image) {
    Version imageVersion = Version.of(versions.state(), image.version());
    boolean isCovered = versions.rule().filter(rule -> rule.covers(image.region())).isPresent();
    Predicate<Version> isEligible =
        version ->
            version.has(Status.RELEASED)
                || (isCovered
                    && !imageVersion.has(Status.RELEASED)
                    && !version.has(Status.WITHDRAWN)
                    && !version.has(Status.UNSIGNED));
    return isEligible.test(imageVersion)
        && versions
            .newestFirst()
            .takeWhile(version -> version.number() > imageVersion.number())
            .filter(isEligible)
            .flatMap(version -> versions.in(version.id(), image.region()).stream())
            .noneMatch(versions::isUsable);
  }
}
