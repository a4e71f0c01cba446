package io.sealift.agent.environment;

import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.link.PortProbe;
import io.sealift.agent.server.AgentHttpServer;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.MachineAddresses;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.PinnedTlsClientCache;
import io.sealift.net.http.PullConnection;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.net.tunnel.DialBack;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.security.tls.TlsCertificate;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An agent's sockets, apart from those of Kafka, a bucket and Vault.
 *
 * @param servers creates the Vert.x instance for the agent's ports
 * @param control calls control ports, and shows the given certificate there
 * @param probes tests the ports of another agent, as {@link PortProbe#probe} does
 * @param addresses lists this machine's addresses
 * @param routes tells how to reach another agent
 * @param dialBack answers a coordinator's call, as {@link DialBack#handle} does
 */
public record AgentNetwork(
    Supplier<Vertx> servers,
    PullConnection.Connector blocks,
    Function<TlsCertificate, SourceControlPortClient.Transport> control,
    BiFunction<AgentRegistered, Boolean, LinkProbeResult> probes,
    Supplier<List<String>> addresses,
    Function<AgentRegistered, AgentDialers> routes,
    BiConsumer<SiteMessage.TunnelWanted, Endpoint> dialBack) {
  /** Returns real sockets, which fall back to the head office's tunnels. */
  public static AgentNetwork system(
      Optional<TunnelClient> headOffice, KnownClientAddresses knownAddresses) {
    Function<AgentRegistered, AgentDialers> routes =
        headOffice.isPresent() ? headOffice.get()::dialersOf : AgentDialers::of;
    return new AgentNetwork(
        () -> AgentHttpServer.newVertx(knownAddresses),
        BlockConnection::open,
        certificate -> overTls(routes, certificate),
        new PortProbe(routes)::probe,
        MachineAddresses::list,
        routes,
        headOffice.isPresent() ? new DialBack(headOffice.get())::handle : (call, listener) -> {});
  }

  private static SourceControlPortClient.Transport overTls(
      Function<AgentRegistered, AgentDialers> routes, TlsCertificate certificate) {
    var clients = new PinnedTlsClientCache(routes, certificate.keyManagers().getKeyManagers());
    return (request, body, maxBytes) ->
        clients
            .request(
                request.agent(),
                request.fields().method(),
                request.fields().path(),
                request.headers(),
                request.timeout())
            .sendAsync(body, maxBytes);
  }
}
