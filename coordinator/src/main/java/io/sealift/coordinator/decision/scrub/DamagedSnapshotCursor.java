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
  private static final int AT_ONCE = 20;

  private final Map<RegionId, SnapshotId> last = new HashMap<>();

  public List<Snapshot> next(ClusterState state, RegionId region) {
    NavigableSet<SnapshotId> all = state.health().damaged(region);
    @Nullable SnapshotId before = last.remove(region);
    List<Snapshot> next = new ArrayList<>();
    // Use a loop, because a stream over tailSet() would first count all its elements.
    for (SnapshotId id : before == null ? all : all.tailSet(before, false)) {
      state.snapshot(id).ifPresent(next::add);
      if (next.size() == AT_ONCE) {
        last.put(region, id);
        break;
      }
    }
    return next;
  }
}
