package io.sealift.coordinator.rules;

import io.sealift.api.RefusedException;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The versions that a rule keeps and copies, at one moment.
 *
 * @param wanted the versions that each region of the rule should have, in the order of their
 *     copies: the latest, the candidate, then from new to old
 * @param expired the versions that the rule does not keep, newest first
 * @param spared the versions that would be expired, but for newer ones from a key that may be
 *     stolen. They are neither copied nor deleted
 */
public record KeptVersions(List<VersionId> wanted, Set<VersionId> expired, Set<VersionId> spared) {

  private static final Set<Status> COPIED =
      EnumSet.of(Status.CANDIDATE, Status.READY, Status.RELEASED);

  /** Keeps the newest released versions, all that are newer than the latest, and pinned ones. */
  public static KeptVersions of(FamilyVersions family, ReplicationRule rule) {
    return of(family, rule, family::isReleased);
  }

  /**
   * Like {@link #of(FamilyVersions, ReplicationRule)}, as if exactly these versions were released.
   */
  public static KeptVersions of(
      FamilyVersions family, ReplicationRule rule, Predicate<Version> isReleased) {
    int latest = family.newestFirst().filter(isReleased).findFirst().map(Version::number).orElse(0);
    int room = rule.keep().orElse(Integer.MAX_VALUE);
    int roomForTrusted = room;
    Set<VersionId> spared = new LinkedHashSet<>();
    List<Version> copied = new ArrayList<>();
    Set<VersionId> expired = new LinkedHashSet<>();
    for (Version version : family.newestFirst().toList()) {
      boolean counts = room > 0 && isReleased.test(version);
      boolean isSpared = roomForTrusted > room && !version.has(Status.WITHDRAWN);
      // A version that no region can read must not push out a usable one.
      if (roomForTrusted > 0
          && isReleased.test(version)
          && family.images(version.id()).anyMatch(family::isUsable)) {
        room = Math.max(0, room - 1);
        roomForTrusted -= version.importer().map(Version.Importer::trusted).orElse(true) ? 1 : 0;
      }
      if (!counts && rule.keep().isPresent() && version.number() < latest && !version.pinned()) {
        (isSpared ? spared : expired).add(version.id());
      } else if (COPIED.contains(version.status()) && family.isFinished(version)) {
        copied.add(version);
      }
    }
    copied.sort(
        Comparator.<Version, Boolean>comparing(version -> version.number() != latest)
            .thenComparing(version -> !version.has(Status.CANDIDATE)));
    return new KeptVersions(copied.stream().map(Version::id).toList(), expired, spared);
  }

  /** Returns why retention must not delete an image of an expired version now. */
  public static Optional<String> protection(FamilyVersions family, Image image) {
    if (Restore.holds(family.state(), image.region())) {
      return Optional.of("the region is not compared with its storage yet");
    }
    if (isNewestOfRegion(family, image)) {
      return Optional.of("it is the newest released version in this region");
    }
    // All copies of a held version stay, because a repair of the held image needs them.
    if (Hold.keeps(family, image.version())) {
      return Optional.of("linked disks hold it");
    }
    try {
      DeletionRules.requireUnused(family.state(), image);
      return family
          .state()
          .references()
          .copiesOf(image.imageId())
          // Paused copies do not count. Otherwise an account with a share could keep every version
          // forever.
          .filter(copy -> !(copy.state() instanceof TargetState.Paused))
          .findFirst()
          .map(copy -> "account %s copies it".formatted(copy.account()));
    } catch (RefusedException e) {
      return Optional.of(e.refusal().text());
    }
  }

  /** Whether the image is released, and its region has no newer released one that is usable. */
  public static boolean isNewestOfRegion(FamilyVersions family, Image image) {
    return image.isFinished()
        && !FamilyVersions.isVacant(image)
        && Version.of(family.state(), image.version()).has(Status.RELEASED)
        && family
            .newestFirst()
            .takeWhile(version -> version.number() > image.version().number())
            .filter(version -> version.has(Status.RELEASED))
            .flatMap(version -> family.in(version.id(), image.region()).stream())
            .noneMatch(family::isUsable);
  }
}
