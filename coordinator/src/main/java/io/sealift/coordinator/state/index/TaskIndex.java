package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.TargetId;
import io.sealift.model.TaskId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes tasks by time, so that the engine visits only those that are due. Also tracks, for each
 * target, the tasks that are blocked by an outage.
 */
public final class TaskIndex {
  /**
   * Tracks one target's tasks while they are blocked by an outage, such as a source region without
   * agents.
   */
  private static final class Outage {
    final NavigableSet<TimestampedId<TaskId>> parked = new TreeSet<>();
    int publishedCount;

    int size() {
      return parked.size() + publishedCount;
    }
  }

  private final EntityLookup state;
  private final NavigableSet<TimestampedId<TaskId>> published = new TreeSet<>();
  private final NavigableSet<TimestampedId<TaskId>> parked = new TreeSet<>();
  private final Map<TargetId, Outage> outages = new HashMap<>();

  /**
   * The probe tasks, which are published to test whether an outage is over. There is one for each
   * blocked target without a published task.
   */
  private final NavigableSet<TimestampedId<TaskId>> probeTasks = new TreeSet<>();

  TaskIndex(EntityLookup state) {
    this.state = state;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof AgentTask task) {
      if (task.isBlocked()) {
        changeOutage(task, false);
      } else {
        queueFor(task).remove(entryOf(task));
      }
    }
    if (after instanceof AgentTask task) {
      if (task.isBlocked()) {
        changeOutage(task, true);
      } else {
        queueFor(task).add(entryOf(task));
      }
    }
  }

  private static TimestampedId<TaskId> entryOf(AgentTask task) {
    return new TimestampedId<>(task.phaseSince(), task.taskId());
  }

  private NavigableSet<TimestampedId<TaskId>> queueFor(AgentTask task) {
    return task.phase() == AgentTask.Phase.PARKED ? parked : published;
  }

  private void changeOutage(AgentTask task, boolean isAdded) {
    Outage outage = outages.computeIfAbsent(task.targetId(), id -> new Outage());
    if (outage.publishedCount == 0 && !outage.parked.isEmpty()) {
      probeTasks.remove(outage.parked.first());
    }
    if (task.phase() == AgentTask.Phase.PARKED) {
      var _ = isAdded ? outage.parked.add(entryOf(task)) : outage.parked.remove(entryOf(task));
    } else {
      outage.publishedCount += isAdded ? 1 : -1;
      var _ = isAdded ? published.add(entryOf(task)) : published.remove(entryOf(task));
    }
    if (outage.size() == 0) {
      outages.remove(task.targetId());
    } else if (outage.publishedCount == 0) {
      probeTasks.add(outage.parked.first());
    }
  }

  /**
   * Returns the postponed tasks that are due to be published again. During an outage, only one task
   * per target is returned, as a probe of whether the outage is over.
   */
  public List<AgentTask> due(Instant time) {
    return Stream.of(parked, probeTasks)
        .flatMap(queue -> queue.stream().takeWhile(task -> !task.at().isAfter(time)))
        .flatMap(task -> state.task(task.id()).stream())
        .toList();
  }

  /** Returns the outstanding tasks that were published at or after this time. */
  public List<AgentTask> publishedSince(Instant time) {
    return published.descendingSet().stream()
        .takeWhile(task -> !task.at().isBefore(time))
        .flatMap(task -> state.task(task.id()).stream())
        .toList();
  }

  public int blockedCount(TargetId id) {
    @Nullable Outage outage = outages.get(id);
    return outage == null ? 0 : outage.size();
  }

  public List<AgentTask> parkedByOutage(TargetId id) {
    List<AgentTask> tasks = new ArrayList<>();
    @Nullable Outage outage = outages.get(id);
    if (outage != null) {
      outage.parked.forEach(task -> state.task(task.id()).ifPresent(tasks::add));
    }
    return tasks;
  }
}
