package io.sealift.net.dial;

import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Creates dialers for the control port and the block port of an agent, which may have several
 * addresses. The block port has no TLS, so it is dialed only at the address at which the control
 * port has authenticated the agent.
 *
 * @param first the control port at the agent's first address
 * @param tunnels the tunnel to each port, which is used if no address works
 */
public record AgentDialers(
    Endpoint first, Optional<OtherAddresses> others, Optional<Function<PortKind, Tunnel>> tunnels) {

  public AgentDialers(Endpoint first, Optional<OtherAddresses> others) {
    this(first, others, Optional.empty());
  }

  public static AgentDialers of(AgentMessage.AgentRegistered agent) {
    return new AgentDialers(agent.controlEndpoint(), agent.others());
  }

  public AgentDialers orThrough(Function<PortKind, Tunnel> fallback) {
    return new AgentDialers(first, others, Optional.of(fallback));
  }

  public Dialer control() {
    List<Endpoint> all = new ArrayList<>(List.of(first));
    int port = others.flatMap(OtherAddresses::controlPort).orElse(first.port());
    others.ifPresent(more -> more.hosts().forEach(host -> all.add(new Endpoint(host, port))));
    return orTunnel(Dialer.of(all), PortKind.CONTROL);
  }

  /**
   * Returns a dialer for the agent's block port.
   *
   * @param proved the route of a TLS connection to the control port
   * @param announced the block port number that the agent announced for its first address
   */
  public Dialer block(DialRoute proved, int announced) {
    if (proved.tunnel().isPresent()) {
      return Dialer.through(
          new Endpoint(first.host(), announced), tunnels.orElseThrow().apply(PortKind.BLOCK));
    }
    int port =
        proved.endpoint().equals(first)
            ? announced
            : others.flatMap(OtherAddresses::blockPort).orElse(announced);
    return orTunnel(proved.toPort(port), PortKind.BLOCK);
  }

  private Dialer orTunnel(Dialer direct, PortKind port) {
    return tunnels.map(to -> direct.orThrough(to.apply(port))).orElse(direct);
  }
}
