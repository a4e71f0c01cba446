package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.AgentTask.Segment;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.SnapshotVerificationRange;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the open targets with their tasks, and the segments that still need a task. With
 * it, the cost of the engine's work does not grow with the size of the catalogue.
 */
public final class OpenWorkIndex {
  private static final class OpenTarget {
    TargetCopy target;
    @Nullable NavigableSet<Segment> pending;

    OpenTarget(TargetCopy target) {
      this.target = target;
    }
  }

  private final EntityLookup state;
  private final SegmentIndex segmentIndex;
  private final TreeMap<TargetId, OpenTarget> openTargets = new TreeMap<>();
  private final NavigableSet<TargetId> uploading = new TreeSet<>();
  private final Map<SnapshotId, TargetId> targetsBySnapshot = new HashMap<>();
  private final TreeMap<TargetId, TreeMap<TaskId, AgentTask>> tasksByTarget = new TreeMap<>();
  private final Map<Segment, TaskId> tasksBySegment = new HashMap<>();
  private final TreeMap<RegionId, Integer> dispatchedSegments = new TreeMap<>();

  private final Map<RegionId, Set<TargetId>> rebuilds = new HashMap<>();
  private final Map<KeyId, TargetId> keyChanges = new HashMap<>();

  OpenWorkIndex(EntityLookup state, SegmentIndex segmentIndex) {
    this.state = state;
    this.segmentIndex = segmentIndex;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof TargetCopy || after instanceof TargetCopy) {
      targetChanged((TargetCopy) before, (TargetCopy) after);
    } else if (before instanceof AgentTask || after instanceof AgentTask) {
      taskChanged((AgentTask) before, (AgentTask) after);
    } else if (before instanceof Operation || after instanceof Operation) {
      operationChanged((Operation) before, (Operation) after);
    } else if (before instanceof SealedSegment sealed && after == null) {
      // A finished segment's record was removed by a commit or a rollback, so invalidate the cached
      // set of pending segments.
      invalidatePending(sealed.snapshotId());
    } else if (before instanceof Snapshot oldSnapshot
        && after instanceof Snapshot newSnapshot
        && !oldSnapshot.source().equals(newSnapshot.source())) {
      // The copy's source has changed, so recompute the pending segments: a faulty earlier source
      // may have omitted some.
      invalidatePending(newSnapshot.snapshotId());
    } else if (after instanceof SealedSegment sealed) {
      pendingOf(sealed.snapshotId())
          .ifPresent(pendingSegments ->
              pendingSegments.remove(new Segment(sealed.snapshotId(), sealed.receipt().segment())));
    }
  }

  private void invalidatePending(SnapshotId snapshotId) {
    Optional.ofNullable(targetsBySnapshot.get(snapshotId))
        .map(openTargets::get)
        .ifPresent(entry -> entry.pending = null);
  }

  private void operationChanged(@Nullable Operation before, @Nullable Operation after) {
    if (before != null) {
      TargetId id = new TargetId(before.operationId(), before.region());
      SetMultimaps.remove(rebuilds, before.region(), id);
      if (before.kind() instanceof Operation.KeyChange change) {
        keyChanges.remove(change.keyId(), id);
      }
    }
    if (after != null && after.state() == OperationState.RUNNING) {
      TargetId id = new TargetId(after.operationId(), after.region());
      if (after.kind() instanceof Operation.Rebuild) {
        rebuilds.computeIfAbsent(after.region(), region -> new TreeSet<>()).add(id);
      } else if (after.kind() instanceof Operation.KeyChange change) {
        keyChanges.put(change.keyId(), id);
      }
    }
  }

  private void targetChanged(@Nullable TargetCopy before, @Nullable TargetCopy after) {
    if (before != null) {
      uploading.remove(before.id());
    }
    if (after != null && after.imported() && after.state() instanceof TargetState.Creating) {
      uploading.add(after.id());
    }
    if (before != null && (after == null || !after.snapshots().equals(before.snapshots()))) {
      before.snapshots().forEach(targetsBySnapshot::remove);
    }
    if (after == null || after.state().isTerminal()) {
      TargetCopy endedTarget = after == null ? before : after;
      if (endedTarget != null) {
        openTargets.remove(endedTarget.id());
        endedTarget.snapshots().forEach(targetsBySnapshot::remove);
      }
      return;
    }
    after.snapshots().forEach(snapshot -> targetsBySnapshot.put(snapshot, after.id()));
    OpenTarget entry = openTargets.computeIfAbsent(after.id(), id -> new OpenTarget(after));
    entry.target = after;
    // If the target has new snapshots, invalidate its cached set of pending segments. The next read
    // rebuilds the set.
    if (before == null || !before.snapshots().equals(after.snapshots())) {
      entry.pending = null;
    }
  }

  private void taskChanged(@Nullable AgentTask before, @Nullable AgentTask after) {
    if (before != null) {
      removeTask(before);
    }
    if (after != null) {
      tasksByTarget
          .computeIfAbsent(after.targetId(), id -> new TreeMap<>())
          .put(after.taskId(), after);
      if (after.work() instanceof Segment segment) {
        tasksBySegment.put(segment, after.taskId());
        pendingOf(segment.snapshotId())
            .ifPresent(pendingSegments -> pendingSegments.remove(segment));
        if (after.phase() == AgentTask.Phase.DISPATCHED) {
          dispatchedSegments.merge(after.region(), 1, Integer::sum);
        }
      }
    }
  }

  private void removeTask(AgentTask task) {
    @Nullable TreeMap<TaskId, AgentTask> targetTasks = tasksByTarget.get(task.targetId());
    if (targetTasks != null) {
      targetTasks.remove(task.taskId());
      if (targetTasks.isEmpty()) {
        tasksByTarget.remove(task.targetId());
      }
    }
    if (task.work() instanceof Segment segment) {
      tasksBySegment.remove(segment, task.taskId());
      if (task.phase() == AgentTask.Phase.DISPATCHED) {
        dispatchedSegments.merge(task.region(), -1, Integer::sum);
      }
      if (state.find(SealedSegment.key(segment.snapshotId(), segment.segment())).isEmpty()) {
        pendingOf(segment.snapshotId()).ifPresent(pendingSegments -> pendingSegments.add(segment));
      }
    }
  }

  /** Returns the imports that wait for uploads, ordered by id. */
  public NavigableSet<TargetId> uploading() {
    return Collections.unmodifiableNavigableSet(uploading);
  }

  private Optional<NavigableSet<Segment>> pendingOf(SnapshotId snapshotId) {
    return Optional.ofNullable(targetsBySnapshot.get(snapshotId))
        .map(openTargets::get)
        .map(entry -> entry.pending);
  }

  /** Returns the targets that have not ended, ordered by id. */
  public Collection<TargetCopy> openTargets() {
    return openTargets.values().stream().map(entry -> entry.target).toList();
  }

  public Optional<TargetCopy> openTargetOf(SnapshotId snapshotId) {
    return Optional.ofNullable(targetsBySnapshot.get(snapshotId))
        .map(openTargets::get)
        .map(entry -> entry.target);
  }

  /** Returns the segments of a copy that have no task yet; always empty for an import. */
  public NavigableSet<Segment> pending(TargetId id) {
    @Nullable OpenTarget entry = openTargets.get(id);
    if (entry == null) {
      return Collections.emptyNavigableSet();
    }
    if (entry.pending == null) {
      entry.pending = computePending(entry.target);
    }
    return Collections.unmodifiableNavigableSet(entry.pending);
  }

  private NavigableSet<Segment> computePending(TargetCopy target) {
    TreeSet<Segment> pendingSegments = new TreeSet<>();
    for (SnapshotId snapshotId : target.snapshots()) {
      state
          .snapshot(snapshotId)
          .filter(snapshot -> snapshot.committed().isEmpty())
          .flatMap(Snapshot::source)
          .flatMap(source -> state.snapshot(source.snapshotId()))
          .flatMap(Snapshot::committed)
          .ifPresent(source ->
              source.segments().stream()
                  .mapToObj(segment -> new Segment(snapshotId, segment))
                  .filter(candidate -> !tasksBySegment.containsKey(candidate))
                  .filter(
                      candidate -> !segmentIndex.of(snapshotId).containsKey(candidate.segment()))
                  .forEach(pendingSegments::add));
    }
    return pendingSegments;
  }

  /** Returns the tasks of a target, or of the operation or deletion with this id and region. */
  public Collection<AgentTask> tasksOf(TargetId id) {
    @Nullable SortedMap<TaskId, AgentTask> targetTasks = tasksByTarget.get(id);
    return targetTasks == null
        ? Collections.emptyList()
        : Collections.unmodifiableCollection(targetTasks.values());
  }

  /**
   * Returns an unfinished target's progress in plain bytes: its finished segments, plus the
   * reported progress of its running segments.
   *
   * @param reportedBytes how many bytes agents have reported for a task
   */
  public long bytesDone(TargetCopy target, ToLongFunction<TaskId> reportedBytes) {
    long sum = segmentIndex.plainBytes(target.snapshots());
    for (AgentTask task : tasksOf(target.id())) {
      long bytes = reportedBytes.applyAsLong(task.taskId());
      if (bytes > 0 && task.work() instanceof Segment segment) {
        sum += Math.min(bytes, unfinishedBytes(segment));
      }
    }
    return Math.min(target.bytesTotal(), sum);
  }

  /**
   * Returns the segment's length in plain bytes, or 0 if it is already finished. This is the most
   * that the segment can still add to the progress.
   */
  public long unfinishedBytes(AgentTask.Segment segment) {
    return segmentIndex.of(segment.snapshotId()).containsKey(segment.segment())
        ? 0
        : state
            .snapshot(segment.snapshotId())
            .map(snapshot -> snapshot.geometry().segmentLength(segment.segment()))
            .orElse(0L);
  }

  /** Whether the target's only task links its equal segments. */
  public boolean isLinking(TargetId id) {
    Collection<AgentTask> tasks = tasksOf(id);
    return tasks.size() == 1 && tasks.iterator().next().work() instanceof AgentTask.Link;
  }

  public Optional<TaskId> taskFor(Segment segment) {
    return Optional.ofNullable(tasksBySegment.get(segment));
  }

  public Optional<Operation> rebuild(RegionId region) {
    return rebuilds.getOrDefault(region, Set.of()).stream()
        .flatMap(id -> state.operation(id.jobId()).stream())
        .findFirst();
  }

  public boolean isRebuilding(RegionId region) {
    return rebuilds.containsKey(region);
  }

  /** Returns the running operations that create or change a key of the region, in any order. */
  public List<Operation> keyChangesIn(RegionId region) {
    return keyChanges.values().stream()
        .filter(id -> id.region().equals(region))
        .flatMap(id -> state.operation(id.jobId()).stream())
        .toList();
  }

  public boolean hasRunningKeyChange(KeyId id) {
    return keyChanges.containsKey(id);
  }

  public int dispatchedSegments(RegionId region) {
    return dispatchedSegments.getOrDefault(region, 0);
  }

  /**
   * Whether the region's agents have an unfinished task of this scrub, the periodic check for
   * damage.
   */
  public boolean hasScrubTask(Scrub scrub) {
    return !tasksOf(new TargetId(SnapshotVerificationRange.SCRUB_JOB_ID, scrub.region())).isEmpty();
  }
}
