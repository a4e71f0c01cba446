package io.sealift.coordinator.policy.routing;

import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.TunnelAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** The last probe of each link, and what follows for links without a probe. Not thread-safe. */
public final class ProbeTable {
  private final Map<RegionId, List<LinkProbeResult>> byTarget = new HashMap<>();
  private final Map<RegionId, Map<RegionId, LinkProbeResult>> bySource = new HashMap<>();
  private final Map<RegionId, Optional<TunnelAccess>> tunnels = new HashMap<>();

  /** Replaces all probes that the reporting region has made. */
  public void put(AgentMessage.LinksProbed report) {
    RegionId target = report.region();
    for (RegionId source : probedBy(target)) {
      bySource.computeIfPresent(
          source,
          (_, probes) -> {
            probes.remove(target);
            return probes.isEmpty() ? null : probes;
          });
    }
    byTarget.put(target, report.links());
    for (LinkProbeResult probe : report.links()) {
      bySource.computeIfAbsent(probe.source(), _ -> new HashMap<>()).putIfAbsent(target, probe);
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
   * @param isValid whether a probe by the given region is still valid
   */
  public Reachability predict(
      RegionId source, RegionId target, BiPredicate<RegionId, LinkProbeResult> isValid) {
    if (source.equals(target)) {
      return Reachability.OPEN;
    }
    Optional<LinkProbeResult> targetProbe =
        between(source, target).filter(probe -> isValid.test(target, probe));
    if (targetProbe.isEmpty()) {
      return predictForSource(source, hasTunnel(target), isValid);
    }
    if (targetProbe.get().problem().isPresent()) {
      return hasTunnel(target) && isHeadOffice(source)
          ? Reachability.INTERRUPTED
          : Reachability.CLOSED;
    }
    return isDirect(targetProbe.get()) ? Reachability.OPEN : throughTunnel(source);
  }

  /**
   * Predicts how a caller without a probe of its own reaches the source. A remote site that has a
   * tunnel counts as relayed until a probe finds its ports open, because most remote sites are
   * behind NAT.
   */
  public Reachability predictForSource(
      RegionId source, boolean callerHasTunnel, BiPredicate<RegionId, LinkProbeResult> isValid) {
    if (callerHasTunnel && isHeadOffice(source)) {
      return Reachability.OPEN;
    }
    Reachability withoutTunnel = Reachability.UNKNOWN;
    boolean sourceHasTunnel = hasTunnel(source);
    for (var probe : bySource.getOrDefault(source, Map.of()).entrySet()) {
      if (isValid.test(probe.getKey(), probe.getValue())) {
        if (isDirect(probe.getValue())) {
          return Reachability.OPEN;
        }
        withoutTunnel = Reachability.CLOSED;
        sourceHasTunnel |= probe.getValue().problem().isEmpty();
      }
    }
    return callerHasTunnel && sourceHasTunnel ? throughTunnel(source) : withoutTunnel;
  }

  /**
   * Records whether the agent's region can use tunnels. This stays known while the agent is absent.
   */
  public void recordRegistration(AgentRegistered agent) {
    tunnels.put(agent.region(), agent.tunnel());
  }

  public boolean hasTunnel(RegionId region) {
    return tunnel(region).isPresent();
  }

  public boolean isHeadOffice(RegionId region) {
    return tunnel(region).filter(TunnelAccess::atHeadOffice).isPresent();
  }

  private Optional<TunnelAccess> tunnel(RegionId region) {
    return tunnels.getOrDefault(region, Optional.empty());
  }

  private Reachability throughTunnel(RegionId source) {
    if (!tunnels.containsKey(source)) {
      return Reachability.UNKNOWN; // It has not registered yet, so it may be the head office.
    }
    return isHeadOffice(source) ? Reachability.OPEN : Reachability.RELAYED;
  }

  private static boolean isDirect(LinkProbeResult probe) {
    return probe.problem().isEmpty() && !probe.tunnel();
  }
}
