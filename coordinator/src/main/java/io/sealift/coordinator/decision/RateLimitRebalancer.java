package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.AgentRoster;
import io.sealift.coordinator.decision.batch.Changes;
import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.batch.DueRegionQueue;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;

/**
 * Sends new directives when the number of agents in a region changes, because a rate limit is
 * divided evenly between them. One pass over a region's jobs may take several turns. Confined to
 * the engine's thread.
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
  private final DueRegionQueue visits;

  /** How many more jobs may get new directives in this turn of the engine. */
  private int room;

  RateLimitRebalancer(AgentRoster roster, DueRegionQueue visits) {
    this.roster = roster;
    this.visits = visits;
  }

  /** Returns one decision for each region, so that a failed one does not delay the others. */
  List<Decision> decisions(Changes changes, List<RegionId> regions) {
    room = AT_ONCE;
    return regions.stream()
        .map(
            region ->
                Decision.repeated("rate shares of region " + region, () -> visit(changes, region)))
        .toList();
  }

  /**
   * Sends new directives for the region's next jobs. A region with further jobs is visited again.
   */
  private void visit(Changes changes, RegionId region) {
    if (room > 0 && isBehind(changes, region)) {
      room -= direct(changes, region, room);
    }
    if (isBehind(changes, region)) {
      visits.add(region);
    }
  }

  private boolean isBehind(Changes changes, RegionId region) {
    Pass pass = passes.getOrDefault(region, NONE);
    return pass.last().isPresent()
        || pass.moves() != roster.membershipChanges(region, changes.time());
  }

  /** Continues the region's pass, or begins another one. Returns the number of directed jobs. */
  private int direct(Changes changes, RegionId region, int most) {
    Pass pass = passes.getOrDefault(region, NONE);
    // A pass is never cut short. Otherwise frequent changes would keep it from the last jobs.
    long moves =
        pass.last().isPresent() ? pass.moves() : roster.membershipChanges(region, changes.time());
    NavigableSet<CopyJobId> all = changes.state().segmentQueue().limitedJobs(region);
    List<CopyJobId> next =
        pass.last().map(last -> all.tailSet(last, false)).orElse(all).stream().limit(most).toList();
    next.forEach(changes::sendDirectives);
    passes.put(region, new Pass(moves, next.stream().skip(most - 1L).findFirst()));
    return next.size();
  }

  /** Starts again in each region, because directives were not sent. */
  void forget() {
    passes.keySet().forEach(visits::add);
    passes.clear();
  }
}
