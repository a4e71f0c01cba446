package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.SnapshotId;
import java.util.ArrayList;
import java.util.List;

/**
 * The snapshots in the next commit task of a target: as many as fit into one task message with the
 * file names of all their segments, and at least one. The target is committed when no snapshot is
 * left.
 *
 * <p>A file's name and the mask of its key take about 115 bytes, so a full batch of {@link
 * #MAX_SEGMENTS} fills half of the largest Kafka record. A larger record would stop the engine, and
 * stop it again after each restart.
 */
public final class SnapshotCommitBatch {
  /** The maximum number of segments in one commit, unless a single snapshot has more. */
  public static final int MAX_SEGMENTS = 32_768;

  private SnapshotCommitBatch() {}

  public static List<SnapshotId> of(ClusterState state, TargetCopy target) {
    List<SnapshotId> batch = new ArrayList<>();
    int segments = 0;
    for (SnapshotId id : target.snapshots()) {
      if (state.snapshot(id).orElseThrow().committed().isPresent()) {
        continue;
      }
      segments += state.segments().of(id).size();
      if (segments > MAX_SEGMENTS && !batch.isEmpty()) {
        break;
      }
      batch.add(id);
    }
    return batch;
  }
}
