package io.sealift.coordinator.decision.batch;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.TimestampedId;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the time of the last heartbeat (by the {@link EngineClock}) and the progress of each
 * published task. Tasks are sorted by time, so that finding overdue tasks needs no full scan. Not
 * journaled: a new owner of the engine starts without this data. Confined to the engine's thread.
 */
public final class TaskLiveness {
  public static final int UPLOADS_AT_ONCE = 1_000;

  /** The last report about a task. */
  private record TaskHeartbeat(RegionId region, Instant at, long bytesDone) {}

  /**
   * The published tasks of a region. A task that ended is removed lazily, when it is next checked.
   */
  private static final class RegionTasks {
    /** Published tasks that no agent has reported on yet, ordered by publication time. */
    final NavigableSet<TimestampedId<TaskId>> waiting = new TreeSet<>();

    /** Running tasks, ordered by the time of their last report. */
    final NavigableSet<TimestampedId<TaskId>> running = new TreeSet<>();

    /** The publication time of the newest task that an agent has started. */
    Instant newestStarted = Instant.EPOCH;
  }

  private final Map<RegionId, RegionTasks> regions = new HashMap<>();
  private final Map<TaskId, TaskHeartbeat> signs = new HashMap<>();
  private final NavigableMap<TargetId, Instant> uploads = new TreeMap<>();
  private Optional<TargetId> lastUploadChecked = Optional.empty();
  private Instant followedUntil = Instant.MIN;
  private Instant began = Instant.MAX;

  /** Starts tracking the tasks that were published since the last call. */
  public void trackPublished(ClusterState state, Instant time) {
    began = began.isBefore(time) ? began : time;
    for (AgentTask task : state.tasks().publishedSince(followedUntil)) {
      if (!signs.containsKey(task.taskId())) {
        of(task.region()).waiting.add(new TimestampedId<>(task.phaseSince(), task.taskId()));
      }
    }
    followedUntil = time;
  }

  /**
   * Makes the next {@link #trackPublished} scan all published tasks again. Needed after a rollback
   * of the cluster state.
   */
  public void resetTracking() {
    followedUntil = Instant.MIN;
  }

  /**
   * Returns since when this engine could have received a region's task reports: the later of {@code
   * agentsHeard} and the time when the engine began to track tasks.
   *
   * @param agentsHeard the start of uninterrupted contact with the region's agents
   */
  public Instant listeningSince(Instant agentsHeard) {
    return agentsHeard.isBefore(began) ? began : agentsHeard;
  }

  private RegionTasks of(RegionId id) {
    return regions.computeIfAbsent(id, key -> new RegionTasks());
  }

  public void heard(AgentTask task, int dispatch, Instant time) {
    RegionTasks region = of(task.region());
    // Ignore tasks that wait for a retry: their phaseSince is the future retry time, not a
    // publication time.
    if (task.phase() == AgentTask.Phase.DISPATCHED
        && task.dispatch() == dispatch
        && task.phaseSince().isAfter(region.newestStarted)) {
      region.newestStarted = task.phaseSince();
    }
    long bytesDone = bytesDone(task.taskId());
    forget(task.taskId());
    region.waiting.remove(new TimestampedId<>(task.phaseSince(), task.taskId()));
    add(task.taskId(), new TaskHeartbeat(task.region(), time, bytesDone));
  }

  /** Returns the publication time of the newest task that an agent of the region has started. */
  public Instant newestStarted(RegionId id) {
    return of(id).newestStarted;
  }

  private void add(TaskId id, TaskHeartbeat sign) {
    signs.put(id, sign);
    of(sign.region()).running.add(new TimestampedId<>(sign.at(), id));
  }

  public void advanced(TaskId id, long bytes) {
    signs.computeIfPresent(
        id,
        (key, sign) ->
            new TaskHeartbeat(sign.region(), sign.at(), Math.max(sign.bytesDone(), bytes)));
  }

  /**
   * Returns the task's progress in plain bytes: the highest value reported by any attempt since the
   * task was published.
   */
  public long bytesDone(TaskId id) {
    @Nullable TaskHeartbeat sign = signs.get(id);
    return sign == null ? 0 : sign.bytesDone();
  }

  public void forget(TaskId id) {
    @Nullable TaskHeartbeat sign = signs.remove(id);
    if (sign != null) {
      of(sign.region()).running.remove(new TimestampedId<>(sign.at(), id));
    }
  }

  /**
   * Returns the region's running tasks that have not reported since {@code time}.
   *
   * @param listening the start of uninterrupted contact with the region's agents. A task that last
   *     reported before this instant is not returned, because its reports might have been missed.
   *     It counts as not started again.
   */
  public List<AgentTask> silent(ClusterState state, RegionId id, Instant listening, Instant time) {
    List<AgentTask> silent = new ArrayList<>();
    for (TimestampedId<TaskId> last :
        before(of(id).running, listening.isAfter(time) ? listening : time)) {
      Optional<AgentTask> task = published(state, last);
      if (task.isEmpty()) {
        forget(last.id());
      } else if (last.at().isBefore(listening)) {
        forget(last.id());
        of(id).waiting.add(last);
      } else {
        silent.add(task.get());
      }
    }
    return silent;
  }

  /** Returns the tasks that were published before this time and that no agent has started. */
  public List<AgentTask> notStarted(ClusterState state, RegionId id, Instant time) {
    List<AgentTask> notStarted = new ArrayList<>();
    for (TimestampedId<TaskId> last : before(of(id).waiting, time)) {
      Optional<AgentTask> task = published(state, last).filter(t -> !signs.containsKey(t.taskId()));
      if (task.isPresent()) {
        notStarted.add(task.get());
      } else {
        of(id).waiting.remove(last);
      }
    }
    return notStarted;
  }

  private static List<TimestampedId<TaskId>> before(
      NavigableSet<TimestampedId<TaskId>> tasks, Instant time) {
    return TimestampedId.before(tasks, time).toList();
  }

  /**
   * Looks up the task {@code last.id()}. Returns empty if the task has ended, is waiting for a
   * retry, or was published again after {@code last.at()}.
   */
  private static Optional<AgentTask> published(ClusterState state, TimestampedId<TaskId> last) {
    return state
        .task(last.id())
        .filter(task -> task.phase() == AgentTask.Phase.DISPATCHED)
        .filter(task -> !task.phaseSince().isAfter(last.at()));
  }

  public void uploaded(TargetId id, Instant time) {
    uploads.replace(id, time);
  }

  /**
   * Returns when an agent last received uploaded data for this import. The first call for an import
   * starts tracking it, and returns {@code time}.
   */
  public Instant lastUpload(TargetId id, Instant time) {
    return uploads.computeIfAbsent(id, unheard -> time);
  }

  /**
   * Returns the next imports to check for an upload timeout. Successive calls go round-robin
   * through {@code uploading}, a limited number at a time.
   */
  public List<TargetId> nextUploads(NavigableSet<TargetId> uploading) {
    NavigableSet<TargetId> rest =
        lastUploadChecked.map(last -> uploading.tailSet(last, false)).orElse(uploading);
    List<TargetId> next = rest.stream().limit(UPLOADS_AT_ONCE).toList();
    NavigableMap<TargetId, Instant> later =
        lastUploadChecked.map(last -> uploads.tailMap(last, false)).orElse(uploads);
    lastUploadChecked = next.stream().skip(UPLOADS_AT_ONCE - 1).findFirst();
    lastUploadChecked
        .map(last -> later.headMap(last, true))
        .orElse(later)
        .keySet()
        .retainAll(uploading);
    return next;
  }
}
