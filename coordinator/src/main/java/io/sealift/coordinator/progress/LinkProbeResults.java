package io.sealift.coordinator.progress;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.sealift.coordinator.rules.ProbeTable;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.LinkJson.LinkState;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.LinkProbeResult;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The latest results of the connectivity probes between regions. A result is valid only while both
 * the probing and the probed agent run. Thread-safe.
 */
public final class LinkProbeResults {
  private final LiveAgents agents;

  @GuardedBy("this")
  private final ProbeTable probes = new ProbeTable();

  LinkProbeResults(LiveAgents agents) {
    this.agents = agents;
  }

  /**
   * Records the results of the connectivity probes that an agent reports. Ignores other messages.
   */
  public synchronized void onAgentMessage(AgentMessage message) {
    if (message instanceof AgentMessage.LinksProbed probed) {
      probes.put(probed);
    }
  }

  /**
   * Returns the target region's last connectivity probe of the source region, or empty if there is
   * no valid result.
   */
  public synchronized Optional<LinkProbeResult> between(
      RegionId source, RegionId target, Instant now) {
    return probes.between(source, target).filter(probe -> isValid(target, probe, now));
  }

  /** Returns the regions of which the target has a valid probe. */
  public synchronized List<RegionId> probedBy(RegionId target, Instant now) {
    return probes.probedBy(target).stream()
        .filter(source -> between(source, target, now).isPresent())
        .toList();
  }

  /** Predicts whether the target reaches the source; see {@link ProbeTable#expected}. */
  public synchronized LinkState expected(RegionId source, RegionId target, Instant now) {
    return probes.expected(source, target, (by, probe) -> isValid(by, probe, now));
  }

  private boolean isValid(RegionId by, LinkProbeResult probe, Instant now) {
    return agents.isAlive(by, now)
        && agents.aliveIn(probe.source(), now).stream()
            .anyMatch(agent -> agent.certificateSha256().equals(probe.certificateSha256()));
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
  public synchronized boolean isOpen(RegionId source, Instant now) {
    return agents.isAlive(source, now)
        && probes.ofSource(source, (by, probe) -> isValid(by, probe, now)) != LinkState.CLOSED;
  }
}
