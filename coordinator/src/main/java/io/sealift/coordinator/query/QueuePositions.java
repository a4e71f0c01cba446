package io.sealift.coordinator.query;

import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The positions of waiting targets in the queue of their region, at one moment. The engine starts
 * targets in the same order: by priority, then by waiting time, then by id.
 */
record QueuePositions(Map<TargetId, Integer> places) {
  static QueuePositions of(ClusterState state) {
    Map<RegionId, Integer> lengths = new HashMap<>();
    Map<TargetId, Integer> places = new HashMap<>();
    for (TargetId id : state.queue().next(Integer.MAX_VALUE)) {
      places.put(id, lengths.merge(id.region(), 1, Integer::sum));
    }
    return new QueuePositions(places);
  }

  /**
   * Returns the target's position in its region's queue, starting at 1. Empty if the target is not
   * queued.
   */
  Optional<Integer> of(TargetId id) {
    return Optional.ofNullable(places.get(id));
  }
}
