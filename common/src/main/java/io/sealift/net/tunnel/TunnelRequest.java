package io.sealift.net.tunnel;

import java.util.Optional;

/**
 * A caller's answer to the server's challenge.
 *
 * @param proof empty for the API, which needs none
 * @param heartbeats whether the server must keep an idle tunnel alive. Proxies ignore TCP
 *     keep-alive, which is cheaper
 */
public record TunnelRequest(TunnelTarget target, Optional<TunnelProof> proof, boolean heartbeats) {
  public static final String PATH = "/v1/tunnel";
}
