package io.sealift.coordinator.tunnel;

import io.sealift.net.tunnel.TunnelRequest;
import java.io.IOException;
import java.util.Optional;

/** Decides who may open a tunnel, and where it leads. Thread-safe. */
@FunctionalInterface
public interface TunnelAdmission {
  /**
   * Checks a request for any target but the API. It may block.
   *
   * @param address the caller's IP address
   * @throws IOException if a local file or name cannot be read
   */
  TunnelGrant admit(TunnelRequest request, String challenge, String address)
      throws TunnelRefusedException, IOException;

  /**
   * Returns the limit for all relayed copies together, in bytes per second: 0 for off, and empty
   * for none. It may block.
   */
  default Optional<Long> relayRate() {
    return Optional.empty();
  }
}
