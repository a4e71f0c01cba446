package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.rules.Hubs;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.copy.RegionId;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.LinkProbe;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Whether copies can go from one region to another. The target opens the connections.
 *
 * @param address of the source: the closed port, or else its block port
 * @param problem why the link is closed
 * @param bytesPerSecond how fast one agent of the target last received, with the limits of that
 *     time
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record LinkJson(
    RegionId source,
    RegionId target,
    LinkState state,
    Optional<Endpoint> address,
    Optional<String> problem,
    Optional<Long> roundTripMicros,
    Optional<Long> bytesPerSecond) {
  /**
   * The result of the last probe. Unknown: both regions have agents, but there is no result yet.
   */
  public enum LinkState {
    OPEN,
    CLOSED,
    UNKNOWN
  }

  static LinkJson of(RegionId source, RegionId target, Optional<LinkProbe> probe) {
    Optional<LinkProbe> open = probe.filter(found -> found.problem().isEmpty());
    return new LinkJson(
        source,
        target,
        open.isPresent()
            ? LinkState.OPEN
            : probe.isPresent() ? LinkState.CLOSED : LinkState.UNKNOWN,
        probe.map(LinkProbe::address),
        probe.flatMap(LinkProbe::problem),
        open.map(LinkProbe::roundTripMicros),
        open.flatMap(LinkProbe::bytesPerSecond));
  }

  /** Returns the links that copies may use between regions with agents, ordered by source. */
  public static List<LinkJson> all(ClusterState state, LiveAgents agents, Instant now) {
    List<RegionId> running =
        state.regions().stream().filter(region -> agents.isAlive(region, now)).toList();
    return running.stream()
        .flatMap(
            source ->
                running.stream()
                    .filter(
                        target -> !target.equals(source) && Hubs.isDirect(state, source, target))
                    .map(target -> of(source, target, agents.links().between(source, target, now))))
        .toList();
  }
}
