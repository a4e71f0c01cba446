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
  public static final int UPLOAD_BATCH_SIZE = 1_000;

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
  private final Map<TaskId, TaskHeartbeat> heartbeats = new HashMap<>();
  private final NavigableMap<TargetId, Instant> uploads = new TreeMap<>();
  private Optional<TargetId> lastUploadChecked = Optional.empty();
  private Instant trackedUntil = Instant.MIN;
  private Instant trackingStart = Instant.MAX;

  /** Starts tracking the tasks that were published since the last call. */
  public void trackPublished(ClusterState state, Instant time) {
    trackingStart = trackingStart.isBefore(time) ? trackingStart : time;
    for (AgentTask task : state.tasks().publishedSince(trackedUntil)) {
      if (!heartbeats.containsKey(task.taskId())) {
        tasksOf(task.region()).waiting.add(new TimestampedId<>(task.phaseSince(), task.taskId()));
      }
    }
    trackedUntil = time;
  }

  /**
   * Makes the next {@link #trackPublished} scan all published tasks again. Needed after a rollback
   * of the cluster state.
   */
  public void resetTracking() {
    trackedUntil = Instant.MIN;
  }

  /**
   * Returns since when this engine could have received a region's task reports: the later of {@code
   * agentsHeard} and the time when the engine began to track tasks.
   *
   * @param contactSince the start of uninterrupted contact with the region's agents
   */
  public Instant listeningSince(Instant contactSince) {
    return contactSince.isBefore(trackingStart) ? trackingStart : contactSince;
  }

  private RegionTasks tasksOf(RegionId id) {
    return regions.computeIfAbsent(id, key -> new RegionTasks());
  }

  public void recordHeartbeat(AgentTask task, int dispatch, Instant time) {
    RegionTasks region = tasksOf(task.region());
    // Ignore tasks that wait for a retry: their phaseSince is the future retry time, not a
    // publication time.
    if (task.phase() == AgentTask.Phase.DISPATCHED
        && task.dispatch() == dispatch
        && task.phaseSince().isAfter(region.newestStarted)) {
      region.newestStarted = task.phaseSince();
    }
    long bytesDone = bytesDone(task.taskId());
    untrack(task.taskId());
    region.waiting.remove(new TimestampedId<>(task.phaseSince(), task.taskId()));
    add(task.taskId(), new TaskHeartbeat(task.region(), time, bytesDone));
  }

  /** Returns the publication time of the newest task that an agent of the region has started. */
  public Instant newestStarted(RegionId id) {
    return tasksOf(id).newestStarted;
  }

  private void add(TaskId id, TaskHeartbeat heartbeat) {
    heartbeats.put(id, heartbeat);
    tasksOf(heartbeat.region()).running.add(new TimestampedId<>(heartbeat.at(), id));
  }

  public void recordProgress(TaskId id, long bytes) {
    heartbeats.computeIfPresent(
        id,
        (key, heartbeat) ->
            new TaskHeartbeat(
                heartbeat.region(), heartbeat.at(), Math.max(heartbeat.bytesDone(), bytes)));
  }

  /**
   * Returns the task's progress in plain bytes: the highest value reported by any attempt since the
   * task was published.
   */
  public long bytesDone(TaskId id) {
    @Nullable TaskHeartbeat heartbeat = heartbeats.get(id);
    return heartbeat == null ? 0 : heartbeat.bytesDone();
  }

  public void untrack(TaskId id) {
    @Nullable TaskHeartbeat heartbeat = heartbeats.remove(id);
    if (heartbeat != null) {
      tasksOf(heartbeat.region()).running.remove(new TimestampedId<>(heartbeat.at(), id));
    }
  }

  /**
   * Returns the region's running tasks that have not reported since {@code time}.
   *
   * @param listeningSince the start of uninterrupted contact with the region's agents. A task that
   *     last reported before this instant is not returned, because its reports might have been
   *     missed. It counts as not started again.
   */
  public List<AgentTask> silent(
      ClusterState state, RegionId id, Instant listeningSince, Instant time) {
    List<AgentTask> silent = new ArrayList<>();
    for (TimestampedId<TaskId> entry :
        before(tasksOf(id).running, listeningSince.isAfter(time) ? listeningSince : time)) {
      Optional<AgentTask> task = findPublished(state, entry);
      if (task.isEmpty()) {
        untrack(entry.id());
      } else if (entry.at().isBefore(listeningSince)) {
        untrack(entry.id());
        tasksOf(id).waiting.add(entry);
      } else {
        silent.add(task.get());
      }
    }
    return silent;
  }

  /** Returns the tasks that were published before this time and that no agent has started. */
  public List<AgentTask> notStarted(ClusterState state, RegionId id, Instant time) {
    List<AgentTask> notStarted = new ArrayList<>();
    for (TimestampedId<TaskId> entry : before(tasksOf(id).waiting, time)) {
      Optional<AgentTask> task =
          findPublished(state, entry)
              .filter(candidate -> !heartbeats.containsKey(candidate.taskId()));
      if (task.isPresent()) {
        notStarted.add(task.get());
      } else {
        tasksOf(id).waiting.remove(entry);
      }
    }
    return notStarted;
  }

  private static List<TimestampedId<TaskId>> before(
      NavigableSet<TimestampedId<TaskId>> tasks, Instant time) {
    return TimestampedId.before(tasks, time).toList();
  }

  /**
   * Looks up the task {@code entry.id()}. Returns empty if the task has ended, is waiting for a
   * retry, or was published again after {@code entry.at()}.
   */
  private static Optional<AgentTask> findPublished(
      ClusterState state, TimestampedId<TaskId> entry) {
    return state
        .task(entry.id())
        .filter(task -> task.phase() == AgentTask.Phase.DISPATCHED)
        .filter(task -> !task.phaseSince().isAfter(entry.at()));
  }

  public void recordUpload(TargetId id, Instant time) {
    uploads.replace(id, time);
  }

  /**
   * Returns when an agent last received uploaded data for this import. The first call for an import
   * starts tracking it, and returns {@code time}.
   */
  public Instant lastUpload(TargetId id, Instant time) {
    return uploads.computeIfAbsent(id, key -> time);
  }

  /**
   * Returns the next imports to check for an upload timeout. Successive calls go round-robin
   * through {@code uploading}, a limited number at a time.
   */
  public List<TargetId> nextUploads(NavigableSet<TargetId> uploading) {
    NavigableSet<TargetId> remaining =
        lastUploadChecked.map(last -> uploading.tailSet(last, false)).orElse(uploading);
    List<TargetId> next = remaining.stream().limit(UPLOAD_BATCH_SIZE).toList();
    NavigableMap<TargetId, Instant> remainingUploads =
        lastUploadChecked.map(last -> uploads.tailMap(last, false)).orElse(uploads);
    lastUploadChecked = next.stream().skip(UPLOAD_BATCH_SIZE - 1).findFirst();
    lastUploadChecked
        .map(last -> remainingUploads.headMap(last, true))
        .orElse(remainingUploads)
        .keySet()
        .retainAll(uploading);
    return next;
  }
}
