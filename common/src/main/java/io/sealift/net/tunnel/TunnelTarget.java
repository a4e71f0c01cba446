package io.sealift.net.tunnel;

import io.sealift.model.QualifiedAgentId;
import io.sealift.net.dial.PortKind;
import java.util.Optional;

/**
 * Where a caller wants a tunnel to lead. It has no address, because only the server may choose one.
 *
 * @param agent the owner of a control port or a block port; empty for the head office's agent
 * @param callId set by an agent that dials back, to name the waiting tunnel
 */
public record TunnelTarget(
    PortKind port, Optional<QualifiedAgentId> agent, Optional<String> callId) {
  public static final TunnelTarget API = ofHeadOffice(PortKind.API);
  public static final TunnelTarget KAFKA = ofHeadOffice(PortKind.KAFKA);

  public static TunnelTarget ofHeadOffice(PortKind port) {
    return new TunnelTarget(port, Optional.empty(), Optional.empty());
  }

  public static TunnelTarget ofAgent(QualifiedAgentId agent, PortKind port) {
    return new TunnelTarget(port, Optional.of(agent), Optional.empty());
  }

  /**
   * Returns the text that a caller signs. It is valid only for this target, and on the connection
   * that got the challenge.
   */
  String signedWith(String challenge) {
    return String.join(
        "\n",
        "sealift-tunnel-1",
        challenge,
        port.name(),
        agent.map(name -> name.region() + "/" + name.agentId()).orElse(""),
        callId.orElse(""));
  }
}
