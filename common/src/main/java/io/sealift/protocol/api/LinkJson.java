package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import io.sealift.protocol.message.Endpoint;
import java.util.Optional;

/**
 * Whether copies can go from one region to another. The target opens the connections.
 *
 * @param address of the source: the closed port, or else its block port
 * @param problem why the link is closed
 * @param bytesPerSecond how fast one agent of the target last received, with the limits of that
 *     time
 */
public record LinkJson(
    RegionId source,
    RegionId target,
    OpenEnum<LinkState> state,
    Optional<OpenEnum<Endpoint>> address,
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
}
