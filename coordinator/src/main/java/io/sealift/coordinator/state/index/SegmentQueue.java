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
  private static final int SEVERAL = 3;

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
    return queues.computeIfAbsent(kind, unused -> new TreeSet<>());
  }

  /** The cached scheduling state of a target that is transferring data. */
  private record RunningTarget(
      AccountId account,
      boolean isLimited,
      boolean isLimitedBySource,
      boolean isQueued,
      Candidate candidate) {
    static RunningTarget unseen(TargetCopy target) {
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

    RunningTarget withoutSegments() {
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
        count(account, before, -before.candidate().tasks());
        limitedJobs.remove(before.candidate().id().jobId());
        SetMultimaps.remove(account.queues, before.kind(), before.candidate());
      }
      if (after != null) {
        count(account, after, after.candidate().tasks());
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

    private void count(AccountQueue account, RunningTarget target, int tasks) {
      account.tasks += tasks;
      limitedTasks += target.isLimited() ? tasks : 0;
      sourceLimitedTasks += target.isLimitedBySource() && !target.isLimited() ? tasks : 0;
    }

    Optional<TargetId> next(int mostLimited, int besideSlots) {
      // Tasks that wait for a source leave one slot free, so that a key change need not wait too.
      int inSlots = sourceLimitedTasks + Math.max(0, limitedTasks - besideSlots);
      return Stream.of(Kind.values())
          .filter(
              kind ->
                  switch (kind) {
                    case FREE -> true;
                    case FIRST_LIMITED -> limitedTasks - besideSlots < mostLimited;
                    case FIRST_LIMITED_BY_SOURCE -> inSlots < 2 * mostLimited - 1;
                    case FURTHER_LIMITED -> limitedTasks + sourceLimitedTasks < mostLimited;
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
  private final Map<TargetId, RunningTarget> creating = new HashMap<>();
  private final TreeMap<RegionId, RegionQueue> regions = new TreeMap<>();

  /**
   * The running targets with a queue entry that must be recomputed. This is a tree, because a hash
   * table would stay large after a journal replay, and be slow to iterate.
   */
  private final Set<TargetId> changed = new TreeSet<>();

  SegmentQueue(EntityLookup state, OpenWorkIndex workIndex, TaskIndex taskIndex) {
    this.state = state;
    this.workIndex = workIndex;
    this.taskIndex = taskIndex;
  }

  void changed(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof AgentTask task) {
      changed(task.targetId());
    }
    if (after instanceof AgentTask task) {
      changed(task.targetId());
    } else if (after instanceof RegionRateLimit || after instanceof RegionSettings) {
      changed.addAll(creating.keySet());
    } else if (after instanceof Snapshot snapshot) {
      // The copy may have switched to a source with another send limit.
      workIndex.openTargetOf(snapshot.snapshotId()).ifPresent(target -> changed(target.id()));
    } else if (after instanceof CopyJob job) {
      job.targets().forEach(region -> changed(new TargetId(job.jobId(), region)));
    } else if (after instanceof TargetCopy target
        && target.state() instanceof TargetState.Creating) {
      creating.computeIfAbsent(target.id(), id -> RunningTarget.unseen(target));
      changed.add(target.id());
    } else if (before instanceof TargetCopy target) {
      changed.remove(target.id());
      replace(target.id(), null);
    }
  }

  private void changed(TargetId id) {
    if (creating.containsKey(id)) {
      changed.add(id);
    }
  }

  private void replace(TargetId id, @Nullable RunningTarget after) {
    @Nullable RunningTarget before = after == null ? creating.remove(id) : creating.put(id, after);
    if (before != null || after != null) {
      regions.computeIfAbsent(id.region(), region -> new RegionQueue()).replace(before, after);
    }
  }

  private void lookAgain() {
    for (TargetId id : changed) {
      TargetCopy target = state.target(id).orElseThrow();
      CopyJob job = state.job(id.jobId()).orElseThrow();
      int tasks = workIndex.tasksOf(id).size();
      Optional<RateLimit> limit = job.maxBytesPerSecond().map(RateLimit::new);
      Optional<Uplink> uplink = Uplink.of(state, id).filter(it -> it.isLimited(state));
      boolean isQueued =
          !target.imported()
              && uplink.filter(it -> it.isOff(state)).isEmpty()
              && taskIndex.blocked(id) < SEVERAL
              && limit.filter(rate -> tasks >= rate.segmentsAtOnce()).isEmpty();
      replace(
          id,
          new RunningTarget(
              target.account(),
              limit.isPresent(),
              uplink.isPresent(),
              isQueued,
              new Candidate(job.priority(), tasks, target.createdAt(), id)));
    }
    changed.clear();
  }

  /**
   * Returns the target in the region that should get the next task to copy a segment. Empty if no
   * target within the limits has a segment that still needs a task.
   *
   * @param mostLimited how many tasks the targets with a rate limit may have together
   * @param besideSlots how many tasks beyond {@code mostLimited} are allowed for rate-limited
   *     targets that have no task yet
   */
  public Optional<TargetId> next(RegionId region, int mostLimited, int besideSlots) {
    lookAgain();
    @Nullable RegionQueue queue = regions.get(region);
    while (queue != null) {
      Optional<TargetId> next = queue.next(mostLimited, besideSlots);
      if (next.isEmpty() || !workIndex.pending(next.get()).isEmpty()) {
        return next;
      }
      // Dequeue the target, because it has no pending segment. It is queued again when one of its
      // tasks changes.
      replace(next.get(), Objects.requireNonNull(creating.get(next.get())).withoutSegments());
    }
    return Optional.empty();
  }

  public int limitedTasks(RegionId region) {
    lookAgain();
    @Nullable RegionQueue queue = regions.get(region);
    return queue == null ? 0 : queue.limitedTasks;
  }

  /** Returns the rate-limited jobs that are currently copying to the region, ordered by id. */
  public NavigableSet<CopyJobId> limitedJobs(RegionId region) {
    lookAgain();
    @Nullable RegionQueue queue = regions.get(region);
    return queue == null
        ? Collections.emptyNavigableSet()
        : Collections.unmodifiableNavigableSet(queue.limitedJobs);
  }

  /**
   * Whether the region's bandwidth limit allows another segment task. Tasks of jobs with their own
   * rate limit do not count towards {@link RegionRateLimit#segmentsAtOnce}, because they may use
   * little bandwidth.
   *
   * @param places the most segment tasks that a region with a bandwidth limit may have, so that
   *     slow transfers do not occupy all slots of its agents
   */
  public boolean hasRoom(RegionRateLimit limit, int places) {
    int published = workIndex.dispatchedSegments(limit.region());
    return limit
        .bytesPerSecond()
        .map(
            rate ->
                published < Math.min(places, rate / RateLimit.LOWEST.bytesPerSecond())
                    && published - limitedTasks(limit.region()) < limit.segmentsAtOnce())
        .orElse(true);
  }
}
