package io.sealift.coordinator.progress;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.sealift.coordinator.policy.routing.ProbeTable;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.model.RegionId;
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
   * Records the probes that an agent reports, and whether it has a tunnel. Ignores other messages.
   */
  public synchronized void onAgentMessage(AgentMessage message) {
    if (message instanceof AgentMessage.LinksProbed probed) {
      probes.put(probed);
    } else if (message instanceof AgentMessage.AgentRegistered agent) {
      probes.recordRegistration(agent);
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

  /** Predicts whether the target reaches the source; see {@link ProbeTable#predict}. */
  public synchronized Reachability expected(RegionId source, RegionId target, Instant now) {
    return probes.predict(source, target, (prober, probe) -> isValid(prober, probe, now));
  }

  private boolean isValid(RegionId prober, LinkProbeResult probe, Instant now) {
    return agents.isAlive(prober, now)
        && agents.aliveIn(probe.source(), now).stream()
            .anyMatch(agent -> agent.certificateSha256().equals(probe.certificateSha256()));
  }

  /**
   * Returns an error message with the unreachable address, if the target cannot fetch from the
   * source.
   */
  public Optional<String> whyClosed(RegionId source, RegionId target, Instant now) {
    return between(source, target, now)
        .flatMap(probe ->
            probe
                .problem()
                .map(problem ->
                    "%s cannot reach %s %s (%s)"
                        .formatted(
                            target,
                            source,
                            hasTunnel(source) && hasTunnel(target)
                                ? "through the head office's port"
                                : "at " + probe.address(),
                            problem.attributedTo(target))));
  }

  /**
   * Whether users seem to reach an agent of the region. The head office relays no remote site for
   * them.
   */
  public boolean isOpen(RegionId source, Instant now) {
    return ofSource(source, now).seemsOpen();
  }

  /** Predicts how an unknown site reaches the region. */
  public synchronized Reachability ofSource(RegionId source, Instant now) {
    return agents.isAlive(source, now)
        ? probes.predictForSource(source, true, (prober, probe) -> isValid(prober, probe, now))
        : Reachability.CLOSED;
  }

  /** Whether the region's agent is set up to use the head office's port. */
  public synchronized boolean hasTunnel(RegionId region) {
    return probes.hasTunnel(region);
  }

  /** False in a cluster that was not set up with {@code server init} and {@code join}. */
  public boolean hasAnyTunnel() {
    return agents.all().stream().anyMatch(agent -> agent.tunnel().isPresent());
  }
}
