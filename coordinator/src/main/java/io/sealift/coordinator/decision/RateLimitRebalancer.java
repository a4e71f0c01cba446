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
  static final int AT_ONCE = 100;

  /**
   * The progress of the last pass over a region's rate-limited jobs.
   *
   * @param moves the region's {@link AgentRoster#membershipChanges} when the pass began
   * @param last the last job that got new directives; empty if the pass has ended
   */
  private record Pass(long moves, Optional<CopyJobId> last) {}

  private static final Pass NONE = new Pass(-1, Optional.empty());

  private final Map<RegionId, Pass> passes = new HashMap<>();
  private final AgentRoster roster;
  private final RegionWorkQueue visits;

  /** How many more jobs may get new directives in this iteration of the engine's loop. */
  private int room;

  RateLimitRebalancer(AgentRoster roster, RegionWorkQueue visits) {
    this.roster = roster;
    this.visits = visits;
  }

  /**
   * Returns the decisions that redistribute the rate limits in these regions. Each region has a
   * separate decision, so that a failure does not delay other regions.
   */
  List<Decision> decisions(BatchChanges changes, List<RegionId> regions) {
    room = AT_ONCE;
    return regions.stream()
        .map(
            region ->
                Decision.repeated("rate shares of region " + region, () -> visit(changes, region)))
        .toList();
  }

  /**
   * Sends updated rate limits for the region's next rate-limited jobs, and queues the region again
   * if more jobs remain.
   */
  private void visit(BatchChanges changes, RegionId region) {
    if (room > 0 && isBehind(changes, region)) {
      room -= direct(changes, region, room);
    }
    if (isBehind(changes, region)) {
      visits.add(region);
    }
  }

  private boolean isBehind(BatchChanges changes, RegionId region) {
    Pass pass = passes.getOrDefault(region, NONE);
    return pass.last().isPresent()
        || pass.moves() != roster.membershipChanges(region, changes.time());
  }

  /**
   * Sends updated directives for up to {@code most} of the region's rate-limited jobs, continuing
   * after the last job handled. Returns the number of jobs.
   */
  private int direct(BatchChanges changes, RegionId region, int most) {
    Pass pass = passes.getOrDefault(region, NONE);
    // A pass over the jobs keeps the count of agent changes from its start, so a later change
    // causes another pass. Restarting at every change could starve the last jobs.
    long moves =
        pass.last().isPresent() ? pass.moves() : roster.membershipChanges(region, changes.time());
    NavigableSet<CopyJobId> all = changes.state().segmentQueue().limitedJobs(region);
    List<CopyJobId> next =
        pass.last().map(last -> all.tailSet(last, false)).orElse(all).stream().limit(most).toList();
    next.forEach(changes::sendDirectives);
    passes.put(region, new Pass(moves, next.stream().skip(most - 1L).findFirst()));
    return next.size();
  }

  /**
   * Restarts the rebalancing in every region. Called after a batch was rolled back, because its
   * directives were never sent.
   */
  void forget() {
    passes.keySet().forEach(visits::add);
    passes.clear();
  }
}
