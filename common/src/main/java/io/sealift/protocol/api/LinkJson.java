package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.json.JsonFlag;
import java.util.Optional;

/**
 * Whether copies can go from one region to another. The target opens the connections.
 *
 * @param address the source's unreachable port, or its block port if the link is open
 * @param problem why the link is closed
 * @param bytesPerSecond the last measured receive rate of one target agent, under the rate limits
 *     that applied at the time
 * @param tunnel true if the link works only through the head office's port
 */
public record LinkJson(
    RegionId source,
    RegionId target,
    LinkState state,
    Optional<Endpoint> address,
    Optional<String> problem,
    Optional<Long> roundTripMicros,
    Optional<Long> bytesPerSecond,
    @JsonFlag boolean tunnel) {
  /**
   * The result of the link's last probe. {@code UNKNOWN} means that both regions have agents, but
   * no probe has finished yet.
   */
  public enum LinkState {
    OPEN,
    CLOSED,
    UNKNOWN
  }
}
