package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.copy.SharedFiles;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * Estimates the free space that an agent will require for a copy. A copy that the estimate rules
 * out cannot be started in the console, so in doubt the estimate is low.
 */
public record SpaceEstimator(ClusterState state) {
  /**
   * Returns the bytes that the copy will add to the target region's store.
   *
   * @param bases the older disks that the copy would use there
   */
  public long neededBytes(CopyPlan plan, CopyPlan.Target target, List<SnapshotId> bases) {
    List<Snapshot> sources = plan.sourceSnapshots();
    List<Snapshot> shared =
        bases.stream()
            .flatMap(id -> state.snapshot(id).stream())
            .filter(base -> canShare(base, target, sources))
            .toList();
    long growthBytes =
        state.segments().totalStoredBytes(sources) - state.segments().totalStoredBytes(shared);
    return Math.max(
        growthBytes, sources.stream().mapToLong(source -> addedAtSource(source, shared)).sum());
  }

  private boolean canShare(Snapshot base, CopyPlan.Target target, List<Snapshot> sources) {
    return base.keyReference().equals(target.keyReference())
        && sources.stream().anyMatch(source -> source.compressed() == base.compressed())
        && state
            .imagesOf(base.snapshotId())
            .anyMatch(image ->
                target
                    .version()
                    .map(VersionId::nameId)
                    .equals(Optional.of(image.version().nameId())));
  }

  /** Returns what the disk added in its region, if it had one of these bases there. Otherwise 0. */
  private long addedAtSource(Snapshot source, List<Snapshot> bases) {
    boolean hadSameBase =
        source.prepared().isPresent()
            && new SharedFiles(state).sharing(source, source.base()).isPresent()
            && source
                .base()
                .flatMap(state::snapshot)
                .filter(
                    older -> bases.stream().anyMatch(base -> base.digest().equals(older.digest())))
                .isPresent();
    // A store that copies files instead of linking them has added more than the changes.
    return source
        .committed()
        .filter(files -> hadSameBase && files.addedBytes().orElse(0L) < files.storedBytes())
        .map(CommittedSnapshot::writtenBytes)
        .orElse(0L);
  }
}
