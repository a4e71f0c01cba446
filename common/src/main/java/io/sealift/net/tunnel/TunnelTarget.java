package io.sealift.net.tunnel;

import io.sealift.model.QualifiedAgentId;
import io.sealift.net.dial.PortKind;
import java.util.Optional;

/**
 * Where a caller wants a tunnel to lead. It has no address, because only the server may choose one.
 *
 * @param agent the owner of a control port or a block port; empty for the head office's agent
 * @param callId set by an agent that dials back, to name the waiting tunnel
 * @param brokerPort names one of several Kafka brokers by the port that it advertises on {@code
 *     localhost}; empty for any broker
 */
public record TunnelTarget(
    PortKind port,
    Optional<QualifiedAgentId> agent,
    Optional<String> callId,
    Optional<Integer> brokerPort) {
  public static final TunnelTarget API = ofHeadOffice(PortKind.API);
  public static final TunnelTarget KAFKA = ofHeadOffice(PortKind.KAFKA);

  public static TunnelTarget ofHeadOffice(PortKind port) {
    return new TunnelTarget(port, Optional.empty(), Optional.empty(), Optional.empty());
  }

  public static TunnelTarget ofAgent(QualifiedAgentId agent, PortKind port) {
    return new TunnelTarget(port, Optional.of(agent), Optional.empty(), Optional.empty());
  }

  /** Returns the target with which an agent answers a coordinator's call. */
  public static TunnelTarget ofCall(String callId, PortKind port) {
    return new TunnelTarget(port, Optional.empty(), Optional.of(callId), Optional.empty());
  }

  /** Returns the target for the broker that advertises {@code localhost:port}. */
  public static TunnelTarget ofBroker(int port) {
    return new TunnelTarget(PortKind.KAFKA, Optional.empty(), Optional.empty(), Optional.of(port));
  }

  /**
   * Returns the text that a caller signs. It is valid only for this target, and on the connection
   * that got the challenge.
   */
  String textToSign(String challenge) {
    // The text never changes, because a site with another protocol registers through a tunnel.
    return String.join(
            "\n",
            "sealift-tunnel-1",
            challenge,
            port.name(),
            agent.map(agentId -> agentId.region() + "/" + agentId.agentId()).orElse(""),
            callId.orElse(""))
        + brokerPort.map(number -> "\n" + number).orElse("");
  }
}
