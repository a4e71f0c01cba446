package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.AgentRoster;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.batch.RegionWorkQueue;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;

/**
 * Sends new directives when the number of agents in a region changes, because a rate limit is
 * divided evenly between them. One pass over a region's jobs may take several iterations of the
 * engine's loop. Confined to the engine's thread.
 */
final class RateLimitRebalancer {
  static final int BATCH_SIZE = 100;

  /**
   * The progress of the last pass over a region's rate-limited jobs.
   *
   * @param membershipChanges the region's {@link AgentRoster#membershipChanges} when the pass began
   * @param lastJobId the last job that got new directives; empty if the pass has ended
   */
  private record Pass(long membershipChanges, Optional<CopyJobId> lastJobId) {}

  private static final Pass NO_PASS = new Pass(-1, Optional.empty());

  private final Map<RegionId, Pass> passes = new HashMap<>();
  private final AgentRoster roster;
  private final RegionWorkQueue queue;

  /** How many more jobs may get new directives in this iteration of the engine's loop. */
  private int remainingJobs;

  RateLimitRebalancer(AgentRoster roster, RegionWorkQueue queue) {
    this.roster = roster;
    this.queue = queue;
  }

  /**
   * Returns the decisions that redistribute the rate limits in these regions. Each region has a
   * separate decision, so that a failure does not delay other regions.
   */
  List<Decision> decisions(BatchChanges changes, List<RegionId> regions) {
    remainingJobs = BATCH_SIZE;
    return regions.stream()
        .map(region ->
            Decision.repeated("rate shares of region " + region, () -> rebalance(changes, region)))
        .toList();
  }

  /**
   * Sends updated rate limits for the region's next rate-limited jobs, and queues the region again
   * if more jobs remain.
   */
  private void rebalance(BatchChanges changes, RegionId region) {
    if (remainingJobs > 0 && needsRebalancing(changes, region)) {
      remainingJobs -= sendDirectives(changes, region, remainingJobs);
    }
    if (needsRebalancing(changes, region)) {
      queue.add(region);
    }
  }

  private boolean needsRebalancing(BatchChanges changes, RegionId region) {
    Pass pass = passes.getOrDefault(region, NO_PASS);
    return pass.lastJobId().isPresent()
        || pass.membershipChanges() != roster.membershipChanges(region, changes.time());
  }

  /**
   * Sends updated directives for up to {@code max} of the region's rate-limited jobs, continuing
   * after the last job handled. Returns the number of jobs.
   */
  private int sendDirectives(BatchChanges changes, RegionId region, int max) {
    Pass pass = passes.getOrDefault(region, NO_PASS);
    // A pass over the jobs keeps the count of agent changes from its start, so a later change
    // causes another pass. Restarting at every change could starve the last jobs.
    long membershipChanges =
        pass.lastJobId().isPresent()
            ? pass.membershipChanges()
            : roster.membershipChanges(region, changes.time());
    NavigableSet<CopyJobId> limitedJobs = changes.state().segmentQueue().limitedJobs(region);
    List<CopyJobId> batch =
        pass
            .lastJobId()
            .map(lastJobId -> limitedJobs.tailSet(lastJobId, false))
            .orElse(limitedJobs)
            .stream()
            .limit(max)
            .toList();
    batch.forEach(changes::sendDirectives);
    passes.put(region, new Pass(membershipChanges, batch.stream().skip(max - 1L).findFirst()));
    return batch.size();
  }

  /**
   * Restarts the rebalancing in every region. Called after a batch was rolled back, because its
   * directives were never sent.
   */
  void reset() {
    passes.keySet().forEach(queue::add);
    passes.clear();
  }
}
