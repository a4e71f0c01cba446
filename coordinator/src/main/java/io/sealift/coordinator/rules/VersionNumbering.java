package io.sealift.coordinator.rules;

import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.HighestUsedVersion;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageProfile;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnknownStore;
import io.sealift.coordinator.state.UnreadSnapshots;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Assigns version numbers to new images. */
public final class VersionNumbering {

  /**
   * A restore skips this many version numbers, because sites may hold versions that the backup does
   * not know.
   */
  private static final int RESTORE_GAP = 1_000;

  private VersionNumbering() {}

  /**
   * Returns the version for new content. After a restore, numbers are skipped, because a store that
   * was not compared yet may hold higher ones.
   *
   * @throws RefusedException with {@code CONFLICT} if the name has no numbers left
   */
  public static VersionId next(ClusterState state, ImageNameId id) {
    int known =
        Math.max(new ImageVersions(state, id).highestNumber(), HighestUsedVersion.of(state, id));
    int highest = Math.max(known, highestUnknown(state));
    if (highest >= VersionId.MAX_NUMBER) {
      throw RefusedException.conflict(
          "name", "\"%s\" has no version numbers left; use another name".formatted(id.name()));
    }
    return id.version(highest + 1);
  }

  /**
   * Estimates the highest number that an unknown store may hold. It does not use the time of day,
   * because the clocks before and after a restore may differ.
   */
  private static int highestUnknown(ClusterState state) {
    return Restore.of(state)
        .filter(restore -> !hasReadAll(state, restore))
        .map(restore -> restore.highestVersion() + RESTORE_GAP)
        .orElse(
            state.byPrefix(UnknownStore.KIND).isEmpty() && !hasUnreadAfterRestore(state)
                ? 0
                : FinishedRestore.highestVersion(state) + RESTORE_GAP);
  }

  /**
   * Whether a restore has left snapshots unread. Without a restore, unread snapshots do not matter,
   * because the journal knows all version numbers.
   */
  private static boolean hasUnreadAfterRestore(ClusterState state) {
    return state.find(FinishedRestore.KEY).isPresent()
        && !state.byPrefix(UnreadSnapshots.KIND).isEmpty();
  }

  /**
   * Whether all stores were read completely since the restore. Never true for a confirmed restore:
   * its record stays only while a region is not compared.
   */
  private static boolean hasReadAll(ClusterState state, Restore restore) {
    return !restore.confirmed()
        && restore.compared().containsAll(state.images().regions())
        && state.all(RegionStore.class, RegionStore.KIND).stream()
            .map(RegionStore::region)
            .allMatch(restore.compared()::contains)
        && state.byPrefix(UnreadSnapshots.KIND).isEmpty();
  }

  /**
   * Returns the version of an existing image under another name: the newest one if its build is
   * equal, or else the next. Users also copy several images to one region, and then to another. So
   * an older version with an equal build counts too, if the target regions have only older ones.
   */
  static VersionId under(
      ClusterState state, ImageNameId id, Image content, List<RegionId> targets) {
    ImageVersions named = new ImageVersions(state, id);

    Stream<Version> unreached =
        named
            .newestFirst()
            .takeWhile(
                version ->
                    named.rule().isEmpty()
                        && named
                            .images(version.id())
                            .map(Image::region)
                            .noneMatch(targets::contains))
            .filter(version -> version.has(Version.Status.RELEASED));
    return Stream.concat(named.newestFirst().limit(1), unreached)
        .map(Version::id)
        .filter(version -> named.hasBuildOf(version, content))
        .findFirst()
        .orElseGet(() -> next(state, id));
  }

  /**
   * Returns the version of an image that moves to another name: that of an equal build, or the
   * next.
   */
  static VersionId moved(ClusterState state, ImageNameId id, Image image) {
    ImageVersions named = new ImageVersions(state, id);
    return named
        .newestFirst()
        .map(Version::id)
        .filter(version -> named.hasBuildOf(version, image))
        .filter(version -> named.in(version, image.region()).isEmpty())
        .findFirst()
        .orElseGet(() -> next(state, id));
  }

  /** Returns the version, or the next one if the region has an image of it. */
  static VersionId freeIn(ClusterState state, VersionId wanted, RegionId region) {
    return new ImageVersions(state, wanted.nameId()).in(wanted, region).isEmpty()
        ? wanted
        : next(state, wanted.nameId());
  }

  /**
   * Returns the version of a new image of the ECS interface. Empty if it has neither an ECS family
   * nor a name.
   */
  static Optional<VersionId> next(
      ClusterState state, AccountId account, ImageProfile.Traits traits, Optional<String> name) {
    return traits
        .family()
        .or(() -> name)
        .map(given -> next(state, new ImageNameId(account, given)));
  }
}
