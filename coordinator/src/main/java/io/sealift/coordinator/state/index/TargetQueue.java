package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the waiting targets in the order in which they start, and the number of running
 * targets by account and region. With it, the cost of a decision does not grow with the length of
 * the queue.
 */
public final class TargetQueue {
  private static final Comparator<QueuedTarget> ORDER =
      Comparator.comparingInt(QueuedTarget::priority)
          .reversed()
          .thenComparing(QueuedTarget::since)
          .thenComparing(QueuedTarget::id);

  /** An account and a region. The limit of running targets applies to each such pair. */
  private record AccountRegion(AccountId account, RegionId region)
      implements Comparable<AccountRegion> {
    private static final Comparator<AccountRegion> BY_ACCOUNT =
        Comparator.comparing(AccountRegion::account).thenComparing(AccountRegion::region);

    static AccountRegion of(TargetCopy target) {
      return new AccountRegion(target.account(), target.region());
    }

    @Override
    public int compareTo(AccountRegion other) {
      return BY_ACCOUNT.compare(this, other);
    }
  }

  /** A waiting target. Higher priority runs first, then the longest wait, then the smaller id. */
  private record QueuedTarget(int priority, Instant since, TargetId id)
      implements Comparable<QueuedTarget> {
    @Override
    public int compareTo(QueuedTarget other) {
      return ORDER.compare(this, other);
    }
  }

  private final EntityLookup state;
  private final Map<TargetId, QueuedTarget> queued = new HashMap<>();
  private final Map<AccountRegion, TreeSet<QueuedTarget>> waitingCopies = new HashMap<>();
  private final TreeSet<QueuedTarget> waitingImports = new TreeSet<>();
  private final Map<AccountRegion, Integer> runningCounts = new HashMap<>();

  /**
   * The account and region pairs that have waiting copies, grouped by their number of running
   * targets.
   */
  private final TreeMap<Integer, TreeSet<AccountRegion>> byRunningCount = new TreeMap<>();

  TargetQueue(EntityLookup state) {
    this.state = state;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof TargetCopy target) {
      remove(target);
    }
    if (after instanceof TargetCopy target) {
      add(target);
    } else if (after instanceof CopyJob job) {
      // Requeue the job's waiting targets, because the job's priority may have changed, or may have
      // been unknown until now.
      for (RegionId region : job.targets()) {
        TargetId id = new TargetId(job.jobId(), region);
        if (queued.containsKey(id)) {
          state.target(id).ifPresent(this::requeue);
        }
      }
    }
  }

  private void requeue(TargetCopy target) {
    remove(target);
    add(target);
  }

  private void adjustRunningCount(AccountRegion accountRegion, int delta) {
    int oldCount = runningCounts.getOrDefault(accountRegion, 0);
    if (waitingCopies.containsKey(accountRegion)) {
      removeFromRunningGroup(accountRegion);
      byRunningCount.computeIfAbsent(oldCount + delta, count -> new TreeSet<>()).add(accountRegion);
    }
    if (oldCount + delta == 0) {
      runningCounts.remove(accountRegion);
    } else {
      runningCounts.put(accountRegion, oldCount + delta);
    }
  }

  private void removeFromRunningGroup(AccountRegion accountRegion) {
    SetMultimaps.remove(
        byRunningCount, runningCounts.getOrDefault(accountRegion, 0), accountRegion);
  }

  private void add(TargetCopy target) {
    AccountRegion accountRegion = AccountRegion.of(target);
    if (target.countsAsRunning()) {
      adjustRunningCount(accountRegion, 1);
    }
    if (target.state() instanceof TargetState.Waiting waiting && target.awaitedHub().isEmpty()) {
      int priority = state.job(target.jobId()).map(CopyJob::priority).orElse(0);
      QueuedTarget entry = new QueuedTarget(priority, waiting.since(), target.id());
      queued.put(target.id(), entry);
      if (target.imported()) {
        waitingImports.add(entry);
      } else {
        waitingCopies.computeIfAbsent(accountRegion, key -> new TreeSet<>()).add(entry);
        byRunningCount
            .computeIfAbsent(runningCounts.getOrDefault(accountRegion, 0), count -> new TreeSet<>())
            .add(accountRegion);
      }
    }
  }

  private void remove(TargetCopy target) {
    AccountRegion accountRegion = AccountRegion.of(target);
    if (target.countsAsRunning()) {
      adjustRunningCount(accountRegion, -1);
    }
    @Nullable QueuedTarget entry = queued.remove(target.id());
    if (entry != null) {
      waitingImports.remove(entry);
      @Nullable TreeSet<QueuedTarget> queue = waitingCopies.get(accountRegion);
      if (queue != null) {
        queue.remove(entry);
        if (queue.isEmpty()) {
          removeFromRunningGroup(accountRegion);
          waitingCopies.remove(accountRegion);
        }
      }
    }
  }

  /**
   * Returns the targets that may start now, in order: all imports, and copies up to the limit of
   * running targets for each account and region.
   */
  public List<TargetId> next(int maxRunning) {
    List<QueuedTarget> startable = new ArrayList<>(waitingImports);
    byRunningCount
        .headMap(maxRunning)
        .forEach((count, accountRegions) ->
            accountRegions.forEach(accountRegion ->
                waitingCopies.getOrDefault(accountRegion, new TreeSet<>()).stream()
                    .limit(maxRunning - count)
                    .forEach(startable::add)));
    Collections.sort(startable);
    return startable.stream().map(QueuedTarget::id).toList();
  }

  /** Whether the target is in the queue. A target that waits for its hub is not. */
  public boolean contains(TargetId id) {
    return queued.containsKey(id);
  }
}
