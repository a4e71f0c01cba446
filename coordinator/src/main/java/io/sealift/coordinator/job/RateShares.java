package io.sealift.coordinator.job;

import io.sealift.coordinator.state.ClusterState;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.RegionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;

/**
 * Finds the jobs that need new directives when the number of agents in a region changes, because a
 * rate limit is divided evenly between them. One pass over a region's jobs may take several turns.
 * Confined to the engine's thread.
 */
final class RateShares {
  /** The most jobs of a region in one turn. */
  static final int AT_ONCE = 100;

  private static final class Region {
    int agents = -1;

    /** Whether the number of agents has changed since the last pass began. */
    boolean needsPass;

    /** The last job of the previous turn, while a pass is unfinished. */
    Optional<CopyJobId> passedTo = Optional.empty();
  }

  private final Map<RegionId, Region> regions = new HashMap<>();
  private final RegionVisits visits;

  RateShares(RegionVisits visits) {
    this.visits = visits;
  }

  /** Returns the next jobs to direct. If more remain, the region is visited again. */
  List<CopyJobId> next(ClusterState state, RegionId id, int agents) {
    Region region = regions.computeIfAbsent(id, key -> new Region());
    region.needsPass |= region.agents != agents;
    region.agents = agents;
    if (region.passedTo.isEmpty()) {
      if (!region.needsPass) {
        return List.of();
      }
      // A pass is never cut short. Otherwise frequent changes would keep it from the last jobs.
      region.needsPass = false;
    }
    NavigableSet<CopyJobId> all = state.segmentQueue().limitedJobs(id);
    List<CopyJobId> next =
        region.passedTo.map(last -> all.tailSet(last, false)).orElse(all).stream()
            .limit(AT_ONCE)
            .toList();
    region.passedTo = next.stream().skip(AT_ONCE - 1).findFirst();
    if (region.passedTo.isPresent() || region.needsPass) {
      visits.add(id);
    }
    return next;
  }

  /** Starts again in each region, because directives were not sent. */
  void forget() {
    regions.keySet().forEach(visits::add);
    regions.clear();
  }
}
