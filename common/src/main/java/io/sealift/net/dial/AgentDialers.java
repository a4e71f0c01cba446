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
 * @param primaryEndpoint the control port at the agent's first address
 * @param tunnels the tunnel to each port, which is used if no address works
 * @param triesLoopback whether the agent may run on this machine and listen only on loopback
 */
public record AgentDialers(
    Endpoint primaryEndpoint,
    Optional<OtherAddresses> otherAddresses,
    Optional<Function<PortKind, Tunnel>> tunnels,
    boolean triesLoopback) {

  public AgentDialers(Endpoint primaryEndpoint, Optional<OtherAddresses> otherAddresses) {
    this(primaryEndpoint, otherAddresses, Optional.empty(), false);
  }

  public static AgentDialers of(AgentMessage.AgentRegistered agent) {
    return new AgentDialers(agent.controlEndpoint(), agent.others());
  }

  public AgentDialers withTunnelFallback(Function<PortKind, Tunnel> fallback) {
    return new AgentDialers(primaryEndpoint, otherAddresses, Optional.of(fallback), triesLoopback);
  }

  /**
   * Also tries the loopback address, for the head office's agent. An agent that announces other
   * addresses listens on them, so it needs no such route.
   */
  public AgentDialers withLoopbackFallback() {
    return new AgentDialers(primaryEndpoint, otherAddresses, tunnels, otherAddresses.isEmpty());
  }

  public Dialer control() {
    List<Endpoint> endpoints = new ArrayList<>(List.of(primaryEndpoint));
    int port = otherAddresses.flatMap(OtherAddresses::controlPort).orElse(primaryEndpoint.port());
    otherAddresses.ifPresent(
        addresses -> addresses.hosts().forEach(host -> endpoints.add(new Endpoint(host, port))));
    Dialer direct = Dialer.of(endpoints);
    return addTunnelFallback(
        triesLoopback ? direct.withLoopbackFallback() : direct, PortKind.CONTROL);
  }

  /**
   * Returns a dialer for the agent's block port.
   *
   * @param verifiedRoute the route of a TLS connection to the control port
   * @param announcedPort the block port number that the agent announced for its first address
   */
  public Dialer block(DialRoute verifiedRoute, int announcedPort) {
    if (verifiedRoute.tunnel().isPresent()) {
      return Dialer.through(
          new Endpoint(primaryEndpoint.host(), announcedPort),
          tunnels.orElseThrow().apply(PortKind.BLOCK));
    }
    int port =
        verifiedRoute.endpoint().equals(primaryEndpoint)
            ? announcedPort
            : otherAddresses.flatMap(OtherAddresses::blockPort).orElse(announcedPort);
    return addTunnelFallback(verifiedRoute.toPort(port), PortKind.BLOCK);
  }

  private Dialer addTunnelFallback(Dialer direct, PortKind portKind) {
    return tunnels
        .map(tunnelFactory -> direct.withFallback(tunnelFactory.apply(portKind)))
        .orElse(direct);
  }
}
