package io.sealift.coordinator.decision.scrub;

import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * Goes through a region's damaged snapshots in round-robin order, a few with each call. So an
 * iteration of the engine's loop stays short even when a whole store is damaged. Confined to the
 * engine's thread.
 */
public final class DamagedSnapshotCursor {
  private static final int BATCH_SIZE = 20;

  private final Map<RegionId, SnapshotId> lastByRegion = new HashMap<>();

  public List<Snapshot> next(ClusterState state, RegionId region) {
    NavigableSet<SnapshotId> damaged = state.health().damaged(region);
    @Nullable SnapshotId lastReturned = lastByRegion.remove(region);
    List<Snapshot> batch = new ArrayList<>();
    // Use a loop, because a stream over tailSet() would first count all its elements.
    for (SnapshotId id : lastReturned == null ? damaged : damaged.tailSet(lastReturned, false)) {
      state.snapshot(id).ifPresent(batch::add);
      if (batch.size() == BATCH_SIZE) {
        lastByRegion.put(region, id);
        break;
      }
    }
    return batch;
  }
}
