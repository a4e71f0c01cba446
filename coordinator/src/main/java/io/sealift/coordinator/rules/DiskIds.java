package io.sealift.coordinator.rules;

import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.SnapshotId;
import java.util.Optional;

/**
 * The ids of imported disks. A disk exists as long as the snapshot that it was imported into. Its
 * id is derived from that snapshot's id.
 */
public final class DiskIds {
  private static final String PREFIX = "d-";

  private DiskIds() {}

  /** Returns the id of the imported disk that the snapshot belongs to, if there is one. */
  public static Optional<String> of(ClusterState state, Snapshot snapshot) {
    if (isImported(snapshot)) {
      return Optional.of(id(snapshot.snapshotId()));
    }
    return state.snapshots().takenOf(snapshot).map(DiskIds::id);
  }

  /** Returns the snapshot that a disk was imported into. */
  static Optional<Snapshot> find(AccountScopedLookup owned, String diskId) {
    return diskId.startsWith(PREFIX)
        ? owned
            .snapshot(SnapshotId.PREFIX + diskId.substring(PREFIX.length()))
            .filter(DiskIds::isImported)
        : Optional.empty();
  }

  private static String id(SnapshotId snapshotId) {
    return PREFIX + snapshotId.value().substring(SnapshotId.PREFIX.length());
  }

  private static boolean isImported(Snapshot snapshot) {
    return snapshot.source().isEmpty();
  }
}
