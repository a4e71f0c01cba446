package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.TargetId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.OperationState;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks each region's unfinished image verifications: those that wait in the queue, and those that
 * were given to agents as tasks.
 */
public final class VerificationQueue {
  private final EntityLookup state;
  private final OpenWorkIndex workIndex;

  /** The queue entry of each verification that has not started yet, by operation id. */
  private final Map<CopyJobId, TimestampedId<TargetId>> queued = new HashMap<>();

  private final Map<RegionId, NavigableSet<TimestampedId<TargetId>>> waiting = new HashMap<>();
  private final Map<RegionId, Set<TargetId>> dispatched = new HashMap<>();

  VerificationQueue(EntityLookup state, OpenWorkIndex workIndex) {
    this.state = state;
    this.workIndex = workIndex;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    for (@Nullable Entity entity : new @Nullable Entity[] {before, after}) {
      if (entity instanceof Operation operation && operation.readsImage()) {
        update(new TargetId(operation.operationId(), operation.region()));
      } else if (entity instanceof AgentTask task && task.work() instanceof AgentTask.Operate) {
        update(task.targetId());
      }
    }
  }

  private void update(TargetId id) {
    @Nullable TimestampedId<TargetId> before = queued.remove(id.jobId());
    if (before != null) {
      SetMultimaps.remove(waiting, id.region(), before);
    }
    SetMultimaps.remove(dispatched, id.region(), id);
    state
        .operation(id.jobId())
        .filter(operation -> operation.readsImage() && operation.state() == OperationState.RUNNING)
        .ifPresent(operation -> add(new TimestampedId<>(operation.createdAt(), id)));
  }

  private void add(TimestampedId<TargetId> verification) {
    TargetId id = verification.id();
    if (workIndex.tasksOf(id).isEmpty()) {
      queued.put(id.jobId(), verification);
      waiting.computeIfAbsent(id.region(), region -> new TreeSet<>()).add(verification);
    } else {
      dispatched.computeIfAbsent(id.region(), region -> new TreeSet<>()).add(id);
    }
  }

  /** Returns the oldest verification in the region that has no task yet. */
  public Optional<TargetId> next(RegionId region) {
    return Optional.ofNullable(waiting.get(region)).map(queue -> queue.first().id());
  }

  /** Whether the verification has no task yet. */
  public boolean isQueued(CopyJobId id) {
    return queued.containsKey(id);
  }

  /**
   * Returns the region's verifications for which agents currently have a task, as opposed to those
   * that wait.
   */
  public Set<TargetId> dispatched(RegionId region) {
    return SetMultimaps.of(dispatched, region);
  }
}
