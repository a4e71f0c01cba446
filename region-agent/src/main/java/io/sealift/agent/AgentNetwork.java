package io.sealift.agent;

import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.link.PortProbe;
import io.sealift.agent.server.AgentHttpServer;
import io.sealift.net.dial.MachineAddresses;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.PinnedTlsClientCache;
import io.sealift.net.http.PullConnection;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.security.tls.TlsCertificate;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An agent's sockets, apart from those of Kafka, a bucket and Vault.
 *
 * @param servers creates the Vert.x instance for the agent's ports
 * @param control calls control ports, and shows the given certificate there
 * @param probes tests the ports of another agent, as {@link PortProbe#of} does
 * @param addresses lists this machine's addresses
 */
public record AgentNetwork(
    Supplier<Vertx> servers,
    PullConnection.Connector blocks,
    Function<TlsCertificate, SourceControlPortClient.Transport> control,
    BiFunction<AgentRegistered, Boolean, LinkProbeResult> probes,
    Supplier<List<String>> addresses) {
  public static final AgentNetwork SYSTEM =
      new AgentNetwork(
          AgentHttpServer::newVertx,
          BlockConnection::open,
          AgentNetwork::overTls,
          PortProbe::of,
          MachineAddresses::list);

  private static SourceControlPortClient.Transport overTls(TlsCertificate own) {
    var clients = new PinnedTlsClientCache(own.keyManagers().getKeyManagers());
    return (to, body, maxBytes) ->
        clients
            .request(to.agent(), to.call().method(), to.call().path(), to.headers(), to.timeout())
            .fetch(body, maxBytes);
  }
}
