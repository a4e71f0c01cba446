package io.sealift.coordinator.policy;

import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.HighestUsedVersion;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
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
   * Returns the next unused version of a name. After a restore, the number jumps ahead, because a
   * store that has not been read yet may hold versions that the backup lacks.
   *
   * @throws RefusedException with {@code CONFLICT} if the name has no numbers left
   */
  public static VersionId next(ClusterState state, ImageNameId id) {
    int highestKnown =
        Math.max(new ImageVersions(state, id).highestNumber(), HighestUsedVersion.of(state, id));
    int highest = Math.max(highestKnown, highestUnknown(state));
    if (highest >= VersionId.MAX_NUMBER) {
      throw RefusedException.conflict(
          "name", "\"%s\" has no version numbers left; use another name".formatted(id.name()));
    }
    return id.version(highest + 1);
  }

  /**
   * Estimates the highest version number in stores that have not been read since a restore or a
   * loss of the journal; 0 if all were read. The estimate is the backup's highest number plus
   * {@link #RESTORE_GAP}. It does not depend on the time, because clocks can be wrong after a
   * restore.
   */
  private static int highestUnknown(ClusterState state) {
    return Restore.of(state)
        .filter(restore -> !hasReadAll(state, restore))
        .map(restore -> restore.highestVersion() + RESTORE_GAP)
        .orElse(
            state.byPrefix(PreexistingSnapshotsMarker.KIND).isEmpty()
                    && !hasUnreadAfterRestore(state)
                ? 0
                : FinishedRestore.highestVersion(state) + RESTORE_GAP);
  }

  /**
   * Whether the journal was restored from a backup, and a store has snapshots that cannot be read
   * because their key is unusable. They might use version numbers that the backup lacks. A journal
   * that was never restored knows all numbers anyway.
   */
  private static boolean hasUnreadAfterRestore(ClusterState state) {
    return state.find(FinishedRestore.KEY).isPresent() && hasUnreadSnapshots(state);
  }

  /**
   * Whether every region's store has been read completely since the restore, so that all used
   * version numbers are known. A {@link Restore} record is deleted once it is confirmed and all
   * stores are read. So a confirmed record that still exists means that a store is unread.
   */
  private static boolean hasReadAll(ClusterState state, Restore restore) {
    return !restore.confirmed()
        // The index also has the regions of images that a dry run has added and removed.
        && state.images().regions().stream()
            .filter(region -> state.images().unorderedIn(region).findAny().isPresent())
            .allMatch(restore.compared()::contains)
        && state.all(RegionStore.class, RegionStore.KIND).stream()
            .map(RegionStore::region)
            .allMatch(restore.compared()::contains)
        && !hasUnreadSnapshots(state);
  }

  /**
   * Whether snapshots were skipped for their key. The automatic rebuild that reads them removes
   * their marker when it starts, but knows all their numbers only when it ends.
   */
  private static boolean hasUnreadSnapshots(ClusterState state) {
    return !state.byPrefix(UnreadableSnapshotsMarker.KIND).isEmpty()
        || state.all(RegionStore.class, RegionStore.KIND).stream()
            .flatMap(store -> state.openWork().rebuild(store.region()).stream())
            .anyMatch(running ->
                running.kind() instanceof Operation.Rebuild rebuild && rebuild.automatic());
  }

  /**
   * Chooses the version for an image that is copied to another name.
   *
   * <p>If that name's newest version has the same build, it is reused. An older version with the
   * same build is reused if the target regions are still behind it, so that users can copy a series
   * of images to one region after another. Otherwise a new version is assigned.
   */
  public static VersionId forCopy(
      ClusterState state, ImageNameId id, Image source, List<RegionId> targets) {
    ImageVersions versions = new ImageVersions(state, id);

    Stream<Version> notYetInTargets =
        versions
            .newestFirst()
            .takeWhile(version ->
                versions.rule().isEmpty()
                    && versions
                        .images(version.id())
                        .map(Image::region)
                        .noneMatch(targets::contains))
            .filter(version -> version.has(Version.Status.RELEASED));
    return Stream.concat(versions.newestFirst().limit(1), notYetInTargets)
        .map(Version::id)
        .filter(version -> versions.hasBuildOf(version, source))
        .findFirst()
        .orElseGet(() -> next(state, id));
  }

  /**
   * Returns the version for a renamed image: a version of the new name that has the same build and
   * no image in this region, or else a new version.
   */
  public static VersionId forRename(ClusterState state, ImageNameId id, Image image) {
    ImageVersions versions = new ImageVersions(state, id);
    return versions
        .newestFirst()
        .map(Version::id)
        .filter(version -> versions.hasBuildOf(version, image))
        .filter(version -> versions.in(version, image.region()).isEmpty())
        .findFirst()
        .orElseGet(() -> next(state, id));
  }

  /**
   * Returns {@code preferred}, or a new version number if the region already has an image of that
   * version.
   */
  public static VersionId unusedIn(ClusterState state, VersionId preferred, RegionId region) {
    return new ImageVersions(state, preferred.nameId()).in(preferred, region).isEmpty()
        ? preferred
        : next(state, preferred.nameId());
  }

  /**
   * Returns the next version for an image that is created through the ECS API. Empty if the image
   * has neither an image family nor a name.
   */
  public static Optional<VersionId> next(
      ClusterState state,
      AccountId account,
      ExtendedImageAttributes.Traits traits,
      Optional<String> name) {
    return traits
        .family()
        .or(() -> name)
        .map(imageName -> next(state, new ImageNameId(account, imageName)));
  }
}
