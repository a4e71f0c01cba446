package io.sealift.coordinator.problem;

import io.sealift.api.Remedy;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.view.RegionReader;
import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A closed link is a problem only while a copy waits for it: a site behind NAT is always closed.
 */
final class LinkChecks {
  private record Closed(RegionId source, RegionId target, String why) {}

  private LinkChecks() {}

  static void run(ClusterState state, RegionReader regions, Instant now, List<Finding> found) {
    Map<Closed, Set<AccountId>> waiting = new LinkedHashMap<>();
    for (TargetCopy copy : state.work().openTargets()) {
      copy.fetchesFrom(state)
          .flatMap(
              source ->
                  regions
                      .agents()
                      .links()
                      .whyClosed(source, copy.region(), now)
                      .map(why -> new Closed(source, copy.region(), why)))
          // Blocks may arrive although the last probe has failed.
          .filter(link -> regions.progress().of(state, copy, now).bytesPerSecond().isEmpty())
          .ifPresent(
              link -> waiting.computeIfAbsent(link, any -> new HashSet<>()).add(copy.account()));
    }
    waiting.forEach((link, owners) -> found.add(finding(link, owners)));
  }

  private static Finding finding(Closed link, Set<AccountId> owners) {
    String message =
        "Copies wait, because %s. Open that port, or cancel them and copy through a hub."
            .formatted(link.why());
    return new Finding(ProblemCode.LINK_CLOSED, link.source() + "/" + link.target(), message)
        .in(link.target())
        .remedy(
            Remedy.of(
                "to choose a hub for new copies", "region set", link.target(), "--via", "HUB"))
        .shownTo(caller -> owners.contains(caller.account()) && caller.covers(link.target()));
  }
}
