package io.sealift.coordinator.decision.batch;

import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The regions that the engine must look at, in the order in which they became due. A region is due
 * when its work changes, and when one of its agents registers or leaves. A region with agents is
 * also due every two seconds, to apply its bandwidth calendar and to detect tasks that have stopped
 * reporting. A region without agents needs no such check. Confined to the engine's thread.
 */
public final class RegionWorkQueue {
  /**
   * The maximum number of regions handled in one iteration of the engine's loop. The remaining
   * regions stay at the head of the queue.
   */
  public static final int BATCH_SIZE = 100;

  private final Set<RegionId> due = new LinkedHashSet<>();
  private final SegmentWindow window = new SegmentWindow();

  /** Returns the windows that limit how much work each region gets. */
  public SegmentWindow window() {
    return window;
  }

  public void add(RegionId region) {
    due.add(region);
  }

  public boolean isEmpty() {
    return due.isEmpty();
  }

  /** Removes and returns the regions to handle in the next iteration of the engine's loop. */
  public List<RegionId> next(ClusterState state) {
    due.addAll(state.changedRegions().take());
    List<RegionId> next = due.stream().limit(BATCH_SIZE).toList();
    next.forEach(due::remove);
    return next;
  }
}
