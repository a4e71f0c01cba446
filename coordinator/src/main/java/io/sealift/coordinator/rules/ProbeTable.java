package io.sealift.coordinator.rules;

import io.sealift.model.RegionId;
import io.sealift.protocol.api.LinkJson.LinkState;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.LinkProbeResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** The last probe of each link, and what follows for links without a probe. Not thread-safe. */
public final class ProbeTable {
  private final Map<RegionId, List<LinkProbeResult>> byTarget = new HashMap<>();
  private final Map<RegionId, Map<RegionId, LinkProbeResult>> bySource = new HashMap<>();

  /** Replaces all probes that the reporting region has made. */
  public void put(AgentMessage.LinksProbed report) {
    RegionId target = report.region();
    for (RegionId source : probedBy(target)) {
      bySource.computeIfPresent(
          source,
          (same, probes) -> {
            probes.remove(target);
            return probes.isEmpty() ? null : probes;
          });
    }
    byTarget.put(target, report.links());
    for (LinkProbeResult probe : report.links()) {
      bySource.computeIfAbsent(probe.source(), any -> new HashMap<>()).putIfAbsent(target, probe);
    }
  }

  public List<RegionId> probedBy(RegionId target) {
    return byTarget.getOrDefault(target, List.of()).stream()
        .map(LinkProbeResult::source)
        .distinct()
        .toList();
  }

  public Optional<LinkProbeResult> between(RegionId source, RegionId target) {
    return Optional.ofNullable(bySource.getOrDefault(source, Map.of()).get(target));
  }

  /**
   * Predicts whether the target reaches the source. The target's own probe decides. Most pairs have
   * none, and then the probes of other regions decide.
   *
   * @param counts whether a probe by the given region is still valid
   */
  public LinkState expected(
      RegionId source, RegionId target, BiPredicate<RegionId, LinkProbeResult> counts) {
    if (source.equals(target)) {
      return LinkState.OPEN;
    }
    return between(source, target)
        .filter(probe -> counts.test(target, probe))
        .map(probe -> probe.problem().isEmpty() ? LinkState.OPEN : LinkState.CLOSED)
        .orElseGet(() -> ofSource(source, counts));
  }

  /**
   * Returns {@code OPEN} if any region reaches the source, and {@code CLOSED} if all that tried
   * have failed.
   */
  public LinkState ofSource(RegionId source, BiPredicate<RegionId, LinkProbeResult> counts) {
    LinkState found = LinkState.UNKNOWN;
    for (var probe : bySource.getOrDefault(source, Map.of()).entrySet()) {
      if (counts.test(probe.getKey(), probe.getValue())) {
        if (probe.getValue().problem().isEmpty()) {
          return LinkState.OPEN;
        }
        found = LinkState.CLOSED;
      }
    }
    return found;
  }
}
