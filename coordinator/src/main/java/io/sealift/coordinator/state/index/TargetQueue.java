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
  private final Map<AccountRegion, TreeSet<QueuedTarget>> copies = new HashMap<>();
  private final TreeSet<QueuedTarget> imports = new TreeSet<>();
  private final Map<AccountRegion, Integer> running = new HashMap<>();

  /**
   * The account and region pairs that have waiting copies, grouped by their number of running
   * targets.
   */
  private final TreeMap<Integer, TreeSet<AccountRegion>> byRunning = new TreeMap<>();

  TargetQueue(EntityLookup state) {
    this.state = state;
  }

  void changed(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof TargetCopy target) {
      leave(target);
    }
    if (after instanceof TargetCopy target) {
      enter(target);
    } else if (after instanceof CopyJob job) {
      // Requeue the job's waiting targets, because the job's priority may have changed, or may have
      // been unknown until now.
      for (RegionId region : job.targets()) {
        TargetId id = new TargetId(job.jobId(), region);
        if (queued.containsKey(id)) {
          state.target(id).ifPresent(this::enterAnew);
        }
      }
    }
  }

  private void enterAnew(TargetCopy target) {
    leave(target);
    enter(target);
  }

  private void run(AccountRegion place, int more) {
    int before = running.getOrDefault(place, 0);
    if (copies.containsKey(place)) {
      forget(place);
      byRunning.computeIfAbsent(before + more, count -> new TreeSet<>()).add(place);
    }
    if (before + more == 0) {
      running.remove(place);
    } else {
      running.put(place, before + more);
    }
  }

  private void forget(AccountRegion place) {
    SetMultimaps.remove(byRunning, running.getOrDefault(place, 0), place);
  }

  private void enter(TargetCopy target) {
    AccountRegion place = AccountRegion.of(target);
    if (target.countsAsRunning()) {
      run(place, 1);
    }
    if (target.state() instanceof TargetState.Waiting waiting && target.awaitedHub().isEmpty()) {
      int priority = state.job(target.jobId()).map(CopyJob::priority).orElse(0);
      QueuedTarget entry = new QueuedTarget(priority, waiting.since(), target.id());
      queued.put(target.id(), entry);
      if (target.imported()) {
        imports.add(entry);
      } else {
        copies.computeIfAbsent(place, key -> new TreeSet<>()).add(entry);
        byRunning
            .computeIfAbsent(running.getOrDefault(place, 0), count -> new TreeSet<>())
            .add(place);
      }
    }
  }

  private void leave(TargetCopy target) {
    AccountRegion place = AccountRegion.of(target);
    if (target.countsAsRunning()) {
      run(place, -1);
    }
    @Nullable QueuedTarget entry = queued.remove(target.id());
    if (entry != null) {
      imports.remove(entry);
      @Nullable TreeSet<QueuedTarget> ofPlace = copies.get(place);
      if (ofPlace != null) {
        ofPlace.remove(entry);
        if (ofPlace.isEmpty()) {
          forget(place);
          copies.remove(place);
        }
      }
    }
  }

  /**
   * Returns the targets that may start now, in order: all imports, and copies up to the limit of
   * running targets for each account and region.
   */
  public List<TargetId> next(int runningPerAccountAndRegion) {
    List<QueuedTarget> next = new ArrayList<>(imports);
    byRunning
        .headMap(runningPerAccountAndRegion)
        .forEach(
            (count, places) ->
                places.forEach(
                    place ->
                        copies.getOrDefault(place, new TreeSet<>()).stream()
                            .limit(runningPerAccountAndRegion - count)
                            .forEach(next::add)));
    Collections.sort(next);
    return next.stream().map(QueuedTarget::id).toList();
  }

  /** Whether the target is in the queue. A target that waits for its hub is not. */
  public boolean contains(TargetId id) {
    return queued.containsKey(id);
  }
}
