package io.sealift.coordinator.decision.batch;

import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Sizes each region's window of segment tasks in flight. The window holds as many tasks as the
 * region has finished small segments in the last second, so that these do not each wait for a round
 * trip. Slow tasks would queue up in front of other jobs, and more large ones would only cost
 * memory. It is kept only in memory. Confined to the engine's thread.
 */
public final class SegmentWindow {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final Map<RegionId, Deque<Instant>> finishedAt = new HashMap<>();

  /** Counts a finished segment task, at a time of {@code EngineClock}. */
  public void recordFinished(RegionId region, long dataBytes, Instant time) {
    if (dataBytes <= SnapshotGeometry.SMALL_SEGMENT_DATA_BYTES) {
      recent(region, time).add(time);
    }
  }

  /** Returns how many segment tasks may be in flight in a region with this many slots. */
  public int size(RegionId region, int slots, Instant time) {
    return Math.max(
        slots * EnginePolicy.WINDOW_PER_SLOT,
        Math.min(slots * EnginePolicy.MAX_WINDOW_PER_SLOT, recent(region, time).size()));
  }

  private Deque<Instant> recent(RegionId region, Instant time) {
    Deque<Instant> times = finishedAt.computeIfAbsent(region, _ -> new ArrayDeque<>());
    while (!times.isEmpty() && times.getFirst().plus(PERIOD).isBefore(time)) {
      times.removeFirst();
    }
    return times;
  }
}
