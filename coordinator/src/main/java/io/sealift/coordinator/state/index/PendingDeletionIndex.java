package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Derived index: the snapshots of each region that wait for their deletion from its store. */
public final class PendingDeletionIndex {
  private final EntityLookup state;
  private final Map<RegionId, NavigableSet<SnapshotId>> waiting = new HashMap<>();
  private final Set<SnapshotId> dispatched = new HashSet<>();
  private final Map<RegionId, Integer> counts = new HashMap<>();

  PendingDeletionIndex(EntityLookup state) {
    this.state = state;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof PendingSnapshotDeletion deletion) {
      counts.merge(deletion.region(), -1, Integer::sum);
      dequeue(deletion);
    } else if (before instanceof AgentTask task && task.work() instanceof AgentTask.Delete delete) {
      delete.snapshots().forEach(dispatched::remove);
      delete.snapshots().forEach(this::enqueue);
    }
    if (after instanceof PendingSnapshotDeletion snapshotDeletion) {
      counts.merge(snapshotDeletion.region(), 1, Integer::sum);
      enqueue(snapshotDeletion.snapshotId());
    } else if (after instanceof AgentTask task && task.work() instanceof AgentTask.Delete delete) {
      dispatched.addAll(delete.snapshots());
      delete.snapshots().forEach(id -> findDeletion(id).forEach(this::dequeue));
    }
  }

  private List<PendingSnapshotDeletion> findDeletion(SnapshotId id) {
    return state.find(PendingSnapshotDeletion.class, PendingSnapshotDeletion.key(id)).stream()
        .toList();
  }

  private void enqueue(SnapshotId id) {
    if (!dispatched.contains(id)) {
      findDeletion(id)
          .forEach(deletion ->
              waiting.computeIfAbsent(deletion.region(), region -> new TreeSet<>()).add(id));
    }
  }

  private void dequeue(PendingSnapshotDeletion deletion) {
    SetMultimaps.remove(waiting, deletion.region(), deletion.snapshotId());
  }

  /**
   * Returns the region's snapshots that await deletion and have no deletion task yet, ordered by
   * id.
   */
  public NavigableSet<SnapshotId> waiting(RegionId region) {
    return Collections.unmodifiableNavigableSet(
        waiting.getOrDefault(region, Collections.emptyNavigableSet()));
  }

  public int count(RegionId region) {
    return counts.getOrDefault(region, 0);
  }
}
