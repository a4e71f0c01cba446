package io.sealift.net.dial;

import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates dialers for the control port and the block port of an agent, which may have several
 * addresses. The block port has no TLS, so it is dialed only at the address at which the control
 * port has authenticated the agent.
 *
 * @param first the control port at the agent's first address
 */
public record AgentDialers(Endpoint first, Optional<OtherAddresses> others) {
  public static AgentDialers of(AgentMessage.AgentRegistered agent) {
    return new AgentDialers(agent.controlEndpoint(), agent.others());
  }

  public Dialer control() {
    List<Endpoint> all = new ArrayList<>(List.of(first));
    int port = others.flatMap(OtherAddresses::controlPort).orElse(first.port());
    others.ifPresent(more -> more.hosts().forEach(host -> all.add(new Endpoint(host, port))));
    return Dialer.of(all);
  }

  /**
   * Returns a dialer for the agent's block port.
   *
   * @param proved the route of a TLS connection to the control port
   * @param announced the block port number that the agent announced for its first address
   */
  public Dialer block(DialRoute proved, int announced) {
    if (proved.endpoint().equals(first)) {
      return proved.toPort(announced);
    }
    return proved.toPort(others.flatMap(OtherAddresses::blockPort).orElse(announced));
  }
}
