package io.sealift.coordinator.problem;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.query.RegionReader;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RegionJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Computes the problems that a site or a host can influence. One failure would hide all. */
public final class FuzzedProblems {
  private FuzzedProblems() {}

  public static List<Problem> of(
      ClusterState state, RegionReader regions, CatalogPolicy policy, Instant now) {
    List<ProblemFinding> found = new ArrayList<>();
    ImageChecks images =
        new ImageChecks(state, (source, target) -> false, (versions, lost) -> false);
    List<RegionJson> all = regions.regionsWithoutTargets(state, now);
    for (RegionJson region : all) {
      new RegionChecks(state, region, false, Optional.empty(), found).run(regions.agents(), now);
      images.checkRegion(region, found);
    }
    images.checkFaultySources(found);
    new HostChecks().check(state, found);
    ClusterChecks.checkLinks(state, regions, now, found);
    ClusterChecks.checkClocks(state, regions.agents(), now, Instant.now(), found);

    found.forEach(finding -> finding.since(now));
    return RootCauseAnalysis.groupByRootCause(found, Set.of(), CallerIdentity.ANONYMOUS);
  }
}
