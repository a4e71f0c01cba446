package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.RateLimit;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Uplink;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fair queue that selects the target to get the next segment task in each region. It prefers the
 * account with the fewest tasks, then the highest priority, then the target with the fewest tasks,
 * then the oldest target. Selection does not scan all targets.
 */
public final class SegmentQueue {
  /**
   * A target gets no new tasks once this many of its tasks are blocked by an outage. With fewer,
   * the fault may be limited to single segments, so copying continues.
   */
  private static final int MAX_BLOCKED_TASKS = 3;

  private record Candidate(int priority, int tasks, Instant createdAt, TargetId id)
      implements Comparable<Candidate> {
    private static final Comparator<Candidate> ORDER =
        Comparator.comparingInt(Candidate::priority)
            .reversed()
            .thenComparingInt(Candidate::tasks)
            .thenComparing(Candidate::createdAt)
            .thenComparing(Candidate::id);

    @Override
    public int compareTo(Candidate other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * An account's sort key in a region's queue: accounts with fewer tasks come first, and ties are
   * broken by their first queued target.
   */
  private record Rank(int tasks, Candidate best) implements Comparable<Rank> {
    @Override
    public int compareTo(Rank other) {
      return tasks != other.tasks
          ? Integer.compare(tasks, other.tasks)
          : best.compareTo(other.best);
    }
  }

  /**
   * Classifies a target's next task: without a rate limit, the first task of a rate-limited target,
   * or a further one. Each kind has its own queue.
   */
  private enum Kind {
    FREE,
    FIRST_LIMITED,
    /**
     * The first task of a target that only its source limits. The agent runs it in a regular slot.
     */
    FIRST_LIMITED_BY_SOURCE,
    FURTHER_LIMITED
  }

  private static <T extends Comparable<T>> NavigableSet<T> queue(
      Map<Kind, NavigableSet<T>> queues, Kind kind) {
    return queues.computeIfAbsent(kind, _ -> new TreeSet<>());
  }

  /** The cached scheduling state of a target that is transferring data. */
  private record RunningTarget(
      AccountId account,
      boolean isLimited,
      boolean isLimitedBySource,
      boolean isQueued,
      Candidate candidate) {
    static RunningTarget initial(TargetCopy target) {
      Candidate candidate = new Candidate(0, 0, target.createdAt(), target.id());
      return new RunningTarget(target.account(), false, false, false, candidate);
    }

    Kind kind() {
      if (!isLimited && !isLimitedBySource) {
        return Kind.FREE;
      }
      if (candidate.tasks() > 0) {
        return Kind.FURTHER_LIMITED;
      }
      return isLimited ? Kind.FIRST_LIMITED : Kind.FIRST_LIMITED_BY_SOURCE;
    }

    RunningTarget dequeued() {
      return new RunningTarget(account, isLimited, isLimitedBySource, false, candidate);
    }
  }

  private static final class AccountQueue {
    final Map<Kind, NavigableSet<Candidate>> queues = new EnumMap<>(Kind.class);
    int tasks;

    void forEachRank(BiConsumer<Kind, Rank> action) {
      queues.forEach((kind, queue) -> action.accept(kind, new Rank(tasks, queue.first())));
    }
  }

  private static final class RegionQueue {
    final Map<AccountId, AccountQueue> accounts = new HashMap<>();
    final Map<Kind, NavigableSet<Rank>> ranks = new EnumMap<>(Kind.class);
    final NavigableSet<CopyJobId> limitedJobs = new TreeSet<>();
    int limitedTasks;
    int sourceLimitedTasks;

    void replace(@Nullable RunningTarget before, @Nullable RunningTarget after) {
      AccountId id = (after == null ? Objects.requireNonNull(before) : after).account();
      AccountQueue account = accounts.computeIfAbsent(id, key -> new AccountQueue());
      account.forEachRank((kind, rank) -> queue(ranks, kind).remove(rank));
      if (before != null) {
        addTasks(account, before, -before.candidate().tasks());
        limitedJobs.remove(before.candidate().id().jobId());
        SetMultimaps.remove(account.queues, before.kind(), before.candidate());
      }
      if (after != null) {
        addTasks(account, after, after.candidate().tasks());
        if (after.isLimited()) {
          limitedJobs.add(after.candidate().id().jobId());
        }
        if (after.isQueued()) {
          queue(account.queues, after.kind()).add(after.candidate());
        }
      }
      account.forEachRank((kind, rank) -> queue(ranks, kind).add(rank));
      if (account.tasks == 0 && account.queues.isEmpty()) {
        accounts.remove(id);
      }
    }

    private void addTasks(AccountQueue account, RunningTarget target, int tasks) {
      account.tasks += tasks;
      limitedTasks += target.isLimited() ? tasks : 0;
      sourceLimitedTasks += target.isLimitedBySource() && !target.isLimited() ? tasks : 0;
    }

    Optional<TargetId> next(int maxLimitedTasks, int extraLimitedTasks) {
      // Tasks that wait for a source leave one slot free, so that a key change need not wait too.
      int tasksInSlots = sourceLimitedTasks + Math.max(0, limitedTasks - extraLimitedTasks);
      return Stream.of(Kind.values())
          .filter(kind ->
              switch (kind) {
                case FREE -> true;
                case FIRST_LIMITED -> limitedTasks - extraLimitedTasks < maxLimitedTasks;
                case FIRST_LIMITED_BY_SOURCE -> tasksInSlots < 2 * maxLimitedTasks - 1;
                case FURTHER_LIMITED -> limitedTasks + sourceLimitedTasks < maxLimitedTasks;
              })
          .map(kind -> queue(ranks, kind))
          .filter(queue -> !queue.isEmpty())
          .map(NavigableSet::first)
          .min(Comparator.naturalOrder())
          .map(rank -> rank.best().id());
    }
  }

  private final EntityLookup state;
  private final TaskIndex taskIndex;
  private final OpenWorkIndex workIndex;
  private final Map<TargetId, RunningTarget> runningTargets = new HashMap<>();
  private final TreeMap<RegionId, RegionQueue> regionQueues = new TreeMap<>();

  /**
   * The running targets with a queue entry that must be recomputed. This is a tree, because a hash
   * table would stay large after a journal replay, and be slow to iterate.
   */
  private final Set<TargetId> staleTargets = new TreeSet<>();

  SegmentQueue(EntityLookup state, OpenWorkIndex workIndex, TaskIndex taskIndex) {
    this.state = state;
    this.workIndex = workIndex;
    this.taskIndex = taskIndex;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof AgentTask task) {
      onChange(task.targetId());
    }
    if (after instanceof AgentTask task) {
      onChange(task.targetId());
    } else if (after instanceof RegionRateLimit || after instanceof RegionSettings) {
      staleTargets.addAll(runningTargets.keySet());
    } else if (after instanceof Snapshot snapshot) {
      // The copy may have switched to a source with another send limit.
      workIndex.openTargetOf(snapshot.snapshotId()).ifPresent(target -> onChange(target.id()));
    } else if (after instanceof CopyJob job) {
      job.targets().forEach(region -> onChange(new TargetId(job.jobId(), region)));
    } else if (after instanceof TargetCopy target
        && target.state() instanceof TargetState.Creating) {
      runningTargets.computeIfAbsent(target.id(), id -> RunningTarget.initial(target));
      staleTargets.add(target.id());
    } else if (before instanceof TargetCopy target) {
      staleTargets.remove(target.id());
      replace(target.id(), null);
    }
  }

  private void onChange(TargetId id) {
    if (runningTargets.containsKey(id)) {
      staleTargets.add(id);
    }
  }

  private void replace(TargetId id, @Nullable RunningTarget after) {
    @Nullable RunningTarget before =
        after == null ? runningTargets.remove(id) : runningTargets.put(id, after);
    if (before != null || after != null) {
      regionQueues.computeIfAbsent(id.region(), region -> new RegionQueue()).replace(before, after);
    }
  }

  private void refreshStaleTargets() {
    for (TargetId id : staleTargets) {
      TargetCopy target = state.target(id).orElseThrow();
      CopyJob job = state.job(id.jobId()).orElseThrow();
      int tasks = workIndex.tasksOf(id).size();
      Optional<RateLimit> limit = job.maxBytesPerSecond().map(RateLimit::new);
      Optional<Uplink> uplink = Uplink.of(state, id).filter(link -> link.isLimited(state));
      boolean isQueued =
          !target.imported()
              && !workIndex.isLinking(id)
              && uplink.filter(link -> link.isOff(state)).isEmpty()
              && taskIndex.blockedCount(id) < MAX_BLOCKED_TASKS
              && limit.filter(rate -> tasks >= rate.maxConcurrentSegments()).isEmpty();
      replace(
          id,
          new RunningTarget(
              target.account(),
              limit.isPresent(),
              uplink.isPresent(),
              isQueued,
              new Candidate(job.priority(), tasks, target.createdAt(), id)));
    }
    staleTargets.clear();
  }

  /**
   * Returns the target in the region that should get the next task to copy a segment. Empty if no
   * target within the limits has a segment that still needs a task.
   *
   * @param maxLimitedTasks how many tasks the targets with a rate limit may have together
   * @param extraLimitedTasks how many tasks beyond {@code maxLimitedTasks} are allowed for
   *     rate-limited targets that have no task yet
   */
  public Optional<TargetId> next(RegionId region, int maxLimitedTasks, int extraLimitedTasks) {
    refreshStaleTargets();
    @Nullable RegionQueue queue = regionQueues.get(region);
    while (queue != null) {
      Optional<TargetId> next = queue.next(maxLimitedTasks, extraLimitedTasks);
      if (next.isEmpty() || !workIndex.pending(next.get()).isEmpty()) {
        return next;
      }
      // Dequeue the target, because it has no pending segment. It is queued again when one of its
      // tasks changes.
      replace(next.get(), Objects.requireNonNull(runningTargets.get(next.get())).dequeued());
    }
    return Optional.empty();
  }

  public int limitedTasks(RegionId region) {
    refreshStaleTargets();
    @Nullable RegionQueue queue = regionQueues.get(region);
    return queue == null ? 0 : queue.limitedTasks;
  }

  /** Returns the rate-limited jobs that are currently copying to the region, ordered by id. */
  public NavigableSet<CopyJobId> limitedJobs(RegionId region) {
    refreshStaleTargets();
    @Nullable RegionQueue queue = regionQueues.get(region);
    return queue == null
        ? Collections.emptyNavigableSet()
        : Collections.unmodifiableNavigableSet(queue.limitedJobs);
  }

  /**
   * Whether the region's bandwidth limit allows another segment task. Tasks of jobs with their own
   * rate limit do not count towards {@link RegionRateLimit#maxConcurrentSegments}, because they may
   * use little bandwidth.
   *
   * @param maxTasks the most segment tasks that a region with a bandwidth limit may have, so that
   *     slow transfers do not occupy all slots of its agents
   */
  public boolean hasRoom(RegionRateLimit limit, int maxTasks) {
    int dispatchedTasks = workIndex.dispatchedSegments(limit.region());
    return limit
        .bytesPerSecond()
        .map(rate ->
            dispatchedTasks < Math.min(maxTasks, rate / RateLimit.LOWEST.bytesPerSecond())
                && dispatchedTasks - limitedTasks(limit.region()) < limit.maxConcurrentSegments())
        .orElse(true);
  }
}
