package io.sealift.coordinator.policy.copy;

import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.SnapshotId;
import java.util.Optional;

/**
 * Converts between snapshot ids and the disk ids of the ECS API. Disks have no records of their
 * own: each imported snapshot is also shown as a disk, with its id's prefix replaced by {@code d-}.
 */
public final class DiskIds {
  private static final String PREFIX = "d-";

  private DiskIds() {}

  /**
   * Returns the ECS disk id for an imported snapshot, or for one that {@code CreateSnapshot} took
   * of such a disk. Empty for other copies.
   */
  public static Optional<String> of(ClusterState state, Snapshot snapshot) {
    if (isImported(snapshot)) {
      return Optional.of(toDiskId(snapshot.snapshotId()));
    }
    return state.snapshots().sourceDiskOf(snapshot).map(DiskIds::toDiskId);
  }

  /**
   * Resolves a disk id of the ECS API to the account's imported snapshot, which has the same id
   * apart from the prefix. Empty if there is none.
   */
  static Optional<Snapshot> find(AccountScopedLookup lookup, String diskId) {
    return diskId.startsWith(PREFIX)
        ? lookup
            .snapshot(SnapshotId.PREFIX + diskId.substring(PREFIX.length()))
            .filter(DiskIds::isImported)
        : Optional.empty();
  }

  private static String toDiskId(SnapshotId snapshotId) {
    return PREFIX + snapshotId.value().substring(SnapshotId.PREFIX.length());
  }

  private static boolean isImported(Snapshot snapshot) {
    return snapshot.source().isEmpty();
  }
}
