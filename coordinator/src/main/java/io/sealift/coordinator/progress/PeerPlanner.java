package io.sealift.coordinator.progress;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.sealift.coordinator.policy.routing.PeerPlan;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Remembers which links copies have used, and plans the regions' peers from that. After a restart,
 * it learns each link again from the next copy. Thread-safe.
 */
public final class PeerPlanner {
  /** How long a link stays in the plan after its last copy: enough for weekly releases. */
  private static final Duration LINK_RETENTION = Duration.ofDays(8);

  private record Link(RegionId source, RegionId target) {}

  @GuardedBy("this")
  private final Map<Link, Instant> lastUsed = new HashMap<>();

  /** Notes the links of the running copies, and returns the current plan. */
  public synchronized PeerPlan plan(ClusterState state, Instant now) {
    Set<Set<RegionId>> failingLinks = new HashSet<>();
    for (TargetCopy copy : state.openWork().openTargets()) {
      if (copy.needsLink()) {
        List<RegionId> sources =
            copy.snapshots().stream()
                .flatMap(id -> state.snapshot(id).flatMap(Snapshot::source).stream())
                .map(source -> source.region())
                .filter(source -> !source.equals(copy.region()))
                .toList();
        for (RegionId source : sources) {
          lastUsed.put(new Link(source, copy.region()), now);
          if (mayLackAddress(state, copy)) {
            failingLinks.add(Set.of(source, copy.region()));
          }
        }
      }
    }
    Set<RegionId> regions = state.regions();
    lastUsed.values().removeIf(at -> Duration.between(at, now).abs().compareTo(LINK_RETENTION) > 0);
    lastUsed.keySet().removeIf(link -> !regions.containsAll(List.of(link.source, link.target)));
    Map<RegionId, Set<RegionId>> sourcesByTarget = new HashMap<>();
    for (Link link : lastUsed.keySet()) {
      sourcesByTarget.computeIfAbsent(link.target, any -> new TreeSet<>()).add(link.source);
    }
    return PeerPlan.of(state, sourcesByTarget).withFailingLinks(failingLinks);
  }

  private static boolean mayLackAddress(ClusterState state, TargetCopy copy) {
    return state.openWork().tasksOf(copy.id()).stream()
        .flatMap(task -> task.outage().stream())
        .map(AgentTask.Outage::code)
        .anyMatch(
            code -> code == FailureCode.SOURCE_UNREACHABLE || code == FailureCode.TICKET_REFUSED);
  }

  /** Whether a copy has used the link within the last minute, as far as {@link #plan} has seen. */
  public synchronized boolean isInUse(RegionId source, RegionId target, Instant now) {
    return lastUsed
        .getOrDefault(new Link(source, target), Instant.MIN)
        .isAfter(now.minus(Duration.ofMinutes(1)));
  }
}
