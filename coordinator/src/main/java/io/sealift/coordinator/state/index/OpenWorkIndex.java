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
  private final TreeMap<TargetId, OpenTarget> open = new TreeMap<>();
  private final NavigableSet<TargetId> uploading = new TreeSet<>();
  private final Map<SnapshotId, TargetId> owners = new HashMap<>();
  private final TreeMap<TargetId, TreeMap<TaskId, AgentTask>> tasks = new TreeMap<>();
  private final Map<Segment, TaskId> tasksBySegment = new HashMap<>();
  private final TreeMap<RegionId, Integer> dispatchedSegments = new TreeMap<>();

  private final Map<RegionId, Set<TargetId>> rebuilds = new HashMap<>();
  private final Map<KeyId, TargetId> keyChanges = new HashMap<>();

  OpenWorkIndex(EntityLookup state, SegmentIndex segmentIndex) {
    this.state = state;
    this.segmentIndex = segmentIndex;
  }

  void changed(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof TargetCopy || after instanceof TargetCopy) {
      targetChanged((TargetCopy) before, (TargetCopy) after);
    } else if (before instanceof AgentTask || after instanceof AgentTask) {
      taskChanged((AgentTask) before, (AgentTask) after);
    } else if (before instanceof Operation || after instanceof Operation) {
      operationChanged((Operation) before, (Operation) after);
    } else if (before instanceof SealedSegment sealed && after == null) {
      // A finished segment's record was removed by a commit or a rollback, so invalidate the cached
      // set of pending segments.
      forgetPending(sealed.snapshotId());
    } else if (before instanceof Snapshot old
        && after instanceof Snapshot changed
        && !old.source().equals(changed.source())) {
      // The copy's source has changed, so recompute the pending segments: a faulty earlier source
      // may have omitted some.
      forgetPending(changed.snapshotId());
    } else if (after instanceof SealedSegment sealed) {
      pendingOf(sealed.snapshotId())
          .ifPresent(
              set -> set.remove(new Segment(sealed.snapshotId(), sealed.receipt().segment())));
    }
  }

  private void forgetPending(SnapshotId snapshotId) {
    Optional.ofNullable(owners.get(snapshotId))
        .map(open::get)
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
      before.snapshots().forEach(owners::remove);
    }
    if (after == null || after.state().isEnd()) {
      TargetCopy gone = after == null ? before : after;
      if (gone != null) {
        open.remove(gone.id());
        gone.snapshots().forEach(owners::remove);
      }
      return;
    }
    after.snapshots().forEach(snapshot -> owners.put(snapshot, after.id()));
    OpenTarget entry = open.computeIfAbsent(after.id(), id -> new OpenTarget(after));
    entry.target = after;
    // If the target has new snapshots, invalidate its cached set of pending segments. The next read
    // rebuilds the set.
    if (before == null || !before.snapshots().equals(after.snapshots())) {
      entry.pending = null;
    }
  }

  private void taskChanged(@Nullable AgentTask before, @Nullable AgentTask after) {
    if (before != null) {
      forget(before);
    }
    if (after != null) {
      tasks.computeIfAbsent(after.targetId(), id -> new TreeMap<>()).put(after.taskId(), after);
      if (after.work() instanceof Segment work) {
        tasksBySegment.put(work, after.taskId());
        pendingOf(work.snapshotId()).ifPresent(set -> set.remove(work));
        if (after.phase() == AgentTask.Phase.DISPATCHED) {
          dispatchedSegments.merge(after.region(), 1, Integer::sum);
        }
      }
    }
  }

  private void forget(AgentTask task) {
    @Nullable TreeMap<TaskId, AgentTask> ofTarget = tasks.get(task.targetId());
    if (ofTarget != null) {
      ofTarget.remove(task.taskId());
      if (ofTarget.isEmpty()) {
        tasks.remove(task.targetId());
      }
    }
    if (task.work() instanceof Segment work) {
      tasksBySegment.remove(work, task.taskId());
      if (task.phase() == AgentTask.Phase.DISPATCHED) {
        dispatchedSegments.merge(task.region(), -1, Integer::sum);
      }
      if (state.find(SealedSegment.key(work.snapshotId(), work.segment())).isEmpty()) {
        pendingOf(work.snapshotId()).ifPresent(set -> set.add(work));
      }
    }
  }

  /** Returns the imports that wait for uploads, ordered by id. */
  public NavigableSet<TargetId> uploading() {
    return Collections.unmodifiableNavigableSet(uploading);
  }

  private Optional<NavigableSet<Segment>> pendingOf(SnapshotId snapshotId) {
    return Optional.ofNullable(owners.get(snapshotId)).map(open::get).map(entry -> entry.pending);
  }

  /** Returns the targets that have not ended, ordered by id. */
  public Collection<TargetCopy> openTargets() {
    return open.values().stream().map(entry -> entry.target).toList();
  }

  public Optional<TargetCopy> openTargetOf(SnapshotId snapshotId) {
    return Optional.ofNullable(owners.get(snapshotId)).map(open::get).map(entry -> entry.target);
  }

  /** Returns the segments of a copy that have no task yet; always empty for an import. */
  public NavigableSet<Segment> pending(TargetId id) {
    @Nullable OpenTarget entry = open.get(id);
    if (entry == null) {
      return Collections.emptyNavigableSet();
    }
    if (entry.pending == null) {
      entry.pending = build(entry.target);
    }
    return Collections.unmodifiableNavigableSet(entry.pending);
  }

  private NavigableSet<Segment> build(TargetCopy target) {
    TreeSet<Segment> refs = new TreeSet<>();
    for (SnapshotId snapshotId : target.snapshots()) {
      state
          .snapshot(snapshotId)
          .filter(snapshot -> snapshot.committed().isEmpty())
          .flatMap(Snapshot::source)
          .flatMap(source -> state.snapshot(source.snapshotId()))
          .flatMap(Snapshot::committed)
          .ifPresent(
              source ->
                  source.segments().stream()
                      .mapToObj(segment -> new Segment(snapshotId, segment))
                      .filter(ref -> !tasksBySegment.containsKey(ref))
                      .filter(ref -> !segmentIndex.of(snapshotId).containsKey(ref.segment()))
                      .forEach(refs::add));
    }
    return refs;
  }

  /** Returns the tasks of a target, or of the operation or deletion with this id and region. */
  public Collection<AgentTask> tasksOf(TargetId id) {
    @Nullable SortedMap<TaskId, AgentTask> ofTarget = tasks.get(id);
    return ofTarget == null
        ? Collections.emptyList()
        : Collections.unmodifiableCollection(ofTarget.values());
  }

  /**
   * Returns an unfinished target's progress in plain bytes: its finished segments, plus the
   * reported progress of its running segments.
   *
   * @param reported how many bytes agents have reported for a task
   */
  public long bytesDone(TargetCopy target, ToLongFunction<TaskId> reported) {
    long sum = segmentIndex.plainBytes(target.snapshots());
    for (AgentTask task : tasksOf(target.id())) {
      long bytes = reported.applyAsLong(task.taskId());
      if (bytes > 0 && task.work() instanceof Segment segment) {
        sum += Math.min(bytes, openBytes(segment));
      }
    }
    return Math.min(target.bytesTotal(), sum);
  }

  /**
   * Returns the segment's length in plain bytes, or 0 if it is already finished. This is the most
   * that the segment can still add to the progress.
   */
  public long openBytes(AgentTask.Segment work) {
    return segmentIndex.of(work.snapshotId()).containsKey(work.segment())
        ? 0
        : state
            .snapshot(work.snapshotId())
            .map(snapshot -> snapshot.geometry().segmentLength(work.segment()))
            .orElse(0L);
  }

  public Optional<TaskId> taskFor(Segment ref) {
    return Optional.ofNullable(tasksBySegment.get(ref));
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

  public boolean isChanging(KeyId id) {
    return keyChanges.containsKey(id);
  }

  public int dispatchedSegments(RegionId region) {
    return dispatchedSegments.getOrDefault(region, 0);
  }

  /**
   * Whether the region's agents have an unfinished task of this scrub, the periodic check for
   * damage.
   */
  public boolean hasStep(Scrub scrub) {
    return !tasksOf(new TargetId(SnapshotVerificationRange.SCRUB, scrub.region())).isEmpty();
  }
}
