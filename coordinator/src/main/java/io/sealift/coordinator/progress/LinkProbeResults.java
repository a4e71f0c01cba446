package io.sealift.coordinator.progress;

import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.LinkProbeResult;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The latest results of the connectivity probes between regions. A result is valid only while both
 * the probing and the probed agent run. Thread-safe.
 */
public final class LinkProbeResults {
  private final LiveAgents agents;
  private final Map<RegionId, Map<RegionId, LinkProbeResult>> reports = new ConcurrentHashMap<>();

  LinkProbeResults(LiveAgents agents) {
    this.agents = agents;
  }

  /**
   * Records the results of the connectivity probes that an agent reports. Ignores other messages.
   */
  public void onAgentMessage(AgentMessage message) {
    if (message instanceof AgentMessage.LinksProbed probed) {
      reports.put(
          probed.region(),
          probed.links().stream()
              .collect(
                  Collectors.toMap(
                      LinkProbeResult::source, probe -> probe, (first, second) -> first)));
    }
  }

  /**
   * Returns the target region's last connectivity probe of the source region, or empty if there is
   * no valid result.
   */
  public Optional<LinkProbeResult> between(RegionId source, RegionId target, Instant now) {
    return Optional.ofNullable(reports.get(target))
        .filter(report -> agents.isAlive(target, now))
        .map(report -> report.get(source))
        .filter(
            probe ->
                agents.aliveIn(source, now).stream()
                    .anyMatch(
                        agent -> agent.certificateSha256().equals(probe.certificateSha256())));
  }

  /**
   * Returns an error message with the unreachable address, if the target cannot fetch from the
   * source.
   */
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

  /**
   * Whether the region seems reachable: it has a live agent, and either no region has probed it yet
   * or at least one probe has succeeded.
   */
  public boolean isOpen(RegionId source, Instant now) {
    List<LinkProbeResult> probes =
        reports.keySet().stream().flatMap(target -> between(source, target, now).stream()).toList();
    return agents.isAlive(source, now)
        && (probes.isEmpty() || probes.stream().anyMatch(probe -> probe.problem().isEmpty()));
  }
}
