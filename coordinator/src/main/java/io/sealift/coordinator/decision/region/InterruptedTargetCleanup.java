package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import java.util.List;
import java.util.Optional;

/**
 * Fails targets that were unfinished in a restored backup and cannot continue. Such a target may
 * have succeeded after the backup, so its disks with a manifest are kept, and its image counts as
 * lost until the other disks are found.
 *
 * <p>Use this class only until the region's store has been compared with the restored journal.
 * After that, failing a target deletes its files.
 */
record InterruptedTargetCleanup(DecisionContext context) implements Decider {
  /**
   * Fails the target. If some of its disks have a manifest, they stay available, and the others are
   * marked as lost.
   *
   * @param missing a disk that is missing or unreadable in the store, even if the journal knows its
   *     manifest
   */
  void end(TargetCopy target, Optional<SnapshotId> missing, FailureCode code, String reason) {
    ClusterState state = state();
    List<Snapshot> disks =
        target.snapshots().stream().map(id -> state.snapshot(id).orElseThrow()).toList();
    List<Snapshot> finished =
        disks.stream()
            .filter(disk ->
                disk.committed().isPresent() && !missing.equals(Optional.of(disk.snapshotId())))
            .toList();
    lifecycle().failNow(target, code, reason);
    if (!finished.isEmpty()) {
      disks.forEach(
          disk -> changes().put(finished.contains(disk) ? disk.available() : disk.lost()));
      target.image(state).ifPresent(health()::updateImageStatus);
    }
  }
}
