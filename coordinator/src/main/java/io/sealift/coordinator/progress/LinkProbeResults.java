package io.sealift.coordinator.progress;

import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.LinkProbe;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The last probes of each region. A probe counts only while both of its agents run. Thread-safe.
 */
public final class LinkProbeResults {
  private final LiveAgents agents;
  private final Map<RegionId, Map<RegionId, LinkProbe>> reports = new ConcurrentHashMap<>();

  LinkProbeResults(LiveAgents agents) {
    this.agents = agents;
  }

  /** Takes every message of an agent, and ignores all but probes. */
  public void onAgentMessage(AgentMessage message) {
    if (message instanceof AgentMessage.LinksProbed probed) {
      reports.put(
          probed.region(),
          probed.links().stream()
              .collect(
                  Collectors.toMap(LinkProbe::source, probe -> probe, (first, second) -> first)));
    }
  }

  /** Whether the target reaches the source; empty if that is unknown. */
  public Optional<LinkProbe> between(RegionId source, RegionId target, Instant now) {
    return Optional.ofNullable(reports.get(target))
        .filter(report -> agents.isAlive(target, now))
        .map(report -> report.get(source))
        .filter(
            probe ->
                agents.aliveIn(source, now).stream()
                    .anyMatch(
                        agent -> agent.certificateSha256().equals(probe.certificateSha256())));
  }

  /** Returns one line with the closed address, if the target cannot fetch from the source. */
  public Optional<String> whyClosed(RegionId source, RegionId target, Instant now) {
    return between(source, target, now)
        .flatMap(
            probe ->
                probe
                    .problem()
                    .map(
                        problem ->
                            "%s cannot reach %s at %s (%s)"
                                .formatted(target, source, probe.address(), problem.by(target))));
  }

  /** Whether the region has an agent, and not every probe of it has failed. */
  public boolean isOpen(RegionId source, Instant now) {
    List<LinkProbe> probes =
        reports.keySet().stream().flatMap(target -> between(source, target, now).stream()).toList();
    return agents.isAlive(source, now)
        && (probes.isEmpty() || probes.stream().anyMatch(probe -> probe.problem().isEmpty()));
  }
}
