package io.sealift.coordinator.policy.catalog;

import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.RegionApi.RegionRemovalJson;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the impact of removing a region, and decides whether it is allowed. */
public record RegionRemovalCheck(ClusterState state, RegionId region) {
  private static final int MAX_LINES = 1000;

  /** Returns the data and work that the removal would affect. Scans all images of the region. */
  public RegionRemovalJson impact() {
    List<Image> images =
        state.images().in(region).stream()
            .filter(image -> image.isFinished() && image.status() != ImageStatus.LOST)
            .toList();
    Stream<String> soleImageCopies =
        images.stream()
            .filter(image ->
                new ImageVersions(state, image.version().nameId())
                    .images(image.version())
                    .noneMatch(other ->
                        !other.region().equals(region)
                            && other.isFinished()
                            && UnusableReason.of(state, other).isEmpty()))
            .map(image ->
                "%s (%s) of account %s"
                    .formatted(image.version(), image.imageId(), image.account()));
    Stream<String> soleSnapshotCopies =
        state.snapshots().in(region).stream()
            .filter(disk ->
                disk.committed().isPresent()
                    && !disk.isLost()
                    && state.images().usingSnapshot(disk.snapshotId()).isEmpty())
            .filter(disk ->
                state
                    .health()
                    .copiesOf(disk, Snapshot.Status.AVAILABLE)
                    .noneMatch(other ->
                        !other.region().equals(region)
                            && UnusableReason.of(state, other).isEmpty()))
            .map(disk -> "snapshot %s of account %s".formatted(disk.snapshotId(), disk.account()));
    return new RegionRemovalJson(
        region,
        images.size(),
        Stream.concat(soleImageCopies, soleSnapshotCopies).limit(MAX_LINES).toList(),
        state.references().keysIn(region).stream()
            .filter(key -> !key.isRegionOwned() && !key.isDestroyed())
            .count(),
        state.counts().holds(region),
        openTargets().size(),
        namesWithAffectedRules().stream()
            .map(nameRecord -> nameRecord.id().account() + "/" + nameRecord.id().name())
            .toList(),
        HubRouting.regionsBehind(state, region),
        RegionSettings.of(state, region).maxOfflineSeconds().isPresent());
  }

  /** The unfinished targets that write to the region, or read from it. */
  public List<TargetCopy> openTargets() {
    return Stream.concat(state.references().targetsIn(region), state.references().copiesOf(region))
        .distinct()
        .toList();
  }

  public List<ImageNameRecord> namesWithAffectedRules() {
    return state.names().withRules().stream()
        .map(id -> ImageNameRecord.of(state, id))
        .filter(nameRecord ->
            !nameRecord.rule().map(rule -> rule.without(region)).equals(nameRecord.rule()))
        .toList();
  }

  /**
   * Refuses a removal that breaks the cluster, or that loses data without {@code force}.
   *
   * @throws RefusedException with {@code CONFLICT}
   */
  public void requireAllowed(boolean force) {
    RegionRemovalJson impact = impact();
    if (state.regions().equals(Set.of(region))) {
      throw RefusedException.conflict(
          "region", region + " is the last region; add another one first");
    }
    if (!impact.hubOf().isEmpty()) {
      throw RefusedException.conflict("region", region + " is a hub")
          .remedy(
              "first run",
              "region set",
              impact.hubOf().stream().map(RegionId::value).collect(Collectors.joining(",")),
              "--via",
              "none");
    }
    if (force) {
      return;
    }
    requireNoSoleCopies(impact.onlyCopies());

    if (impact.offlineLimit()) {
      throw RefusedException.conflict(
              "region",
              "%s has an offline limit, so its removal would lock its VMs".formatted(region))
          .remedy("add --force, or first run", "region set", region, "--max-offline", "none");
    }
    if (Restore.awaitsComparison(state, region) || PreexistingSnapshotsMarker.isIn(state, region)) {
      throw RefusedException.conflict(
          "region",
          "%s may have images that the head office does not know; wait until it has reported them, or add --force"
              .formatted(region));
    }
  }

  /**
   * Refuses to give up the region's store while the only copy of an image is in it.
   *
   * @throws RefusedException with {@code CONFLICT}
   */
  public void requireOtherCopies() {
    requireNoSoleCopies(impact().onlyCopies());
  }

  private void requireNoSoleCopies(List<String> soleCopies) {
    if (!soleCopies.isEmpty()) {
      throw RefusedException.conflict(
          "region",
          "%s has the only copy of %s%s; copy it to another region, or add --force to lose it"
              .formatted(
                  region,
                  soleCopies.get(0),
                  soleCopies.size() > 1
                      ? ", and of others ('sealift region remove %s --dry-run' lists them)"
                          .formatted(region)
                      : ""));
    }
  }
}
