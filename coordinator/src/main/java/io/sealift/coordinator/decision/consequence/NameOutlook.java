package io.sealift.coordinator.decision.consequence;

import io.sealift.coordinator.policy.replication.ReleasableVersions;
import io.sealift.coordinator.policy.retention.KeyDependents;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What hosts get under one name at one moment, and what its rule does next without further input.
 *
 * @param due the versions that the rule releases at once, the newest first
 * @param pilotVersion the unreleased version that the pilots use
 * @param versions the existing ones among the versions that were asked for, by number
 * @param expired the regions in which retention deletes a version, by number
 */
record NameOutlook(
    Optional<ReplicationRule> rule,
    boolean hasVersions,
    Optional<VersionFacts> released,
    List<VersionFacts> due,
    Optional<Integer> pilotVersion,
    SortedMap<Integer, VersionFacts> versions,
    SortedMap<Integer, List<RegionId>> expired) {

  /**
   * A version with its copies.
   *
   * @param stored the regions with a finished copy that is not lost
   * @param usable those of them whose copy can be read
   * @param surviving those of them whose copy is intact, and whose key is not scheduled for
   *     deletion
   */
  record VersionFacts(
      Version version,
      boolean isFinished,
      List<RegionId> stored,
      List<RegionId> usable,
      List<RegionId> surviving,
      List<ImageId> images) {
    static VersionFacts of(ImageVersions versions, Version version) {
      List<Image> stored =
          versions
              .images(version.id())
              .filter(image -> image.isFinished() && !ImageVersions.isFailedOrLost(image))
              .toList();
      return new VersionFacts(
          version,
          versions.isFinished(version),
          regions(stored.stream()),
          regions(stored.stream().filter(versions::seemsUsable)),
          regions(stored.stream().filter(image -> KeyDependents.survives(versions.state(), image))),
          stored.stream().map(Image::imageId).toList());
    }

    private static List<RegionId> regions(Stream<Image> images) {
      return images.map(Image::region).distinct().sorted().toList();
    }

    int number() {
      return version.number();
    }

    /** Whether the version is on its way to a release. */
    boolean isComing() {
      return version.status().isOpen() || (version.has(Status.RELEASED) && !isFinished);
    }
  }

  static NameOutlook of(ImageVersions versions, Set<Integer> numbers, Instant now) {
    Optional<ReplicationRule> rule = versions.rule();
    List<Version> due =
        rule.map(present -> new ReleasableVersions(versions, present).dueForRelease(now))
            .orElse(List.of());
    SortedMap<Integer, VersionFacts> facts = new TreeMap<>();
    numbers.stream()
        .flatMap(number -> versions.find(number).stream())
        .forEach(version -> facts.put(version.number(), VersionFacts.of(versions, version)));
    return new NameOutlook(
        rule,
        versions.state().names().versionCount(versions.id()) > 0,
        versions.latest().map(version -> VersionFacts.of(versions, version)),
        due.stream().map(version -> VersionFacts.of(versions, version)).toList(),
        versions.pilots().isEmpty() ? Optional.empty() : versions.ready().map(Version::number),
        facts,
        rule.map(present -> expired(versions, present, due)).orElseGet(TreeMap::new));
  }

  private static SortedMap<Integer, List<RegionId>> expired(
      ImageVersions versions, ReplicationRule rule, List<Version> due) {
    SortedMap<Integer, List<RegionId>> expired = new TreeMap<>();
    if (rule.keep().isPresent() || !rule.keepIn().isEmpty()) {
      RetainedVersions retained =
          RetainedVersions.of(
              versions, rule, version -> versions.isReleased(version) || due.contains(version));
      for (Version version : versions.newestFirst().toList()) {
        List<RegionId> regions =
            VersionFacts.regions(versions.images(version.id()).filter(retained::isExpired));
        if (!regions.isEmpty()) {
          expired.put(version.number(), regions);
        }
      }
    }
    return expired;
  }

  /** Returns the latest version, once the rule has made the releases that are due. */
  Optional<VersionFacts> latest() {
    return due.stream().findFirst().or(this::released);
  }

  int latestNumber() {
    return latest().map(VersionFacts::number).orElse(0);
  }

  /** Returns the version that the region's hosts should have, or 0. */
  int offeredIn(RegionId region) {
    return pilotVersion.isPresent() && pilots().contains(region)
        ? pilotVersion.get()
        : latestNumber();
  }

  List<RegionId> pilots() {
    return rule.map(ReplicationRule::pilotRegions).orElse(List.of());
  }
}
