package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.JobState;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derived index: the jobs of each account by state, in list order. */
public final class JobIndex {
  private static final Comparator<CopyJob> NEWEST_FIRST =
      (left, right) -> {
        int byAge = right.createdAt().compareTo(left.createdAt());
        return byAge != 0 ? byAge : left.jobId().compareTo(right.jobId());
      };

  private static final Comparator<CopyJob> OLDEST_FIRST = NEWEST_FIRST.reversed();

  private record Group(AccountId account, JobState state) {}

  private final Map<Group, ChunkedSortedSet<CopyJob>> groups = new HashMap<>();

  JobIndex() {}

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof CopyJob job) {
      SetMultimaps.remove(groups, new Group(job.account(), job.state()), job);
    }
    if (after instanceof CopyJob job) {
      groups
          .computeIfAbsent(
              new Group(job.account(), job.state()), key -> new ChunkedSortedSet<>(OLDEST_FIRST))
          .add(job);
    }
  }

  /**
   * Returns the account's jobs in these states, newest first. The list is valid only until the
   * state changes.
   */
  public MergedList<CopyJob> newest(AccountId account, Collection<JobState> states) {
    return new MergedList<>(
        states.stream()
            .flatMap(state -> Stream.ofNullable(groups.get(new Group(account, state))))
            .map(jobs -> jobs.reversed(job -> job))
            .toList(),
        NEWEST_FIRST);
  }

  /** Returns the jobs of all accounts in these states, newest first. */
  public MergedList<CopyJob> newest(Collection<JobState> states) {
    return new MergedList<>(
        groups.entrySet().stream()
            .filter(group -> states.contains(group.getKey().state()))
            .map(group -> group.getValue().reversed(job -> job))
            .toList(),
        NEWEST_FIRST);
  }
}
