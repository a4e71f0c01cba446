package io.sealift.net.tunnel;

import io.sealift.model.QualifiedAgentId;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.HttpProxy;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.NetworkPathFault.Cause;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.dial.Tunnel;
import io.sealift.net.dial.Urls;
import io.sealift.net.http.ClientWebSocket;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.tls.ClusterSocketFactory;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Opens tunnels through the head office's port. Thread-safe.
 *
 * @param url the API's URL, with {@code https}. Its certificate must be from one of the
 *     authorities, or from this machine's trust store
 */
public record TunnelClient(
    URI url, Authorities authorities, ProxySettings proxies, TunnelCredentials credentials) {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** The timeout for each answer. It includes the time in which a remote site must dial back. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

  /**
   * The round trips in a tunnel's last step, if an agent dials back: Kafka, TCP, TLS, the upgrade
   * and the proof.
   */
  private static final int DIAL_BACK_ROUND_TRIPS = 5;

  /** Supplies the cluster's authorities, which may change while an agent runs. */
  @FunctionalInterface
  public interface Authorities {
    List<X509Certificate> read() throws IOException;
  }

  private record FixedAuthorities(List<X509Certificate> read) implements Authorities {}

  // A factory is kept, because it lets TLS resume sessions.
  private static final Map<List<X509Certificate>, SSLSocketFactory> SOCKET_FACTORIES =
      new ConcurrentHashMap<>();

  private record OpenTunnel(ClientWebSocket socket, TunnelPath path, long roundTripNanos) {}

  private record Route(TunnelClient client, TunnelTarget target) implements Tunnel {
    @Override
    public long connect(SocketChannel channel) throws IOException {
      OpenTunnel tunnel = client.open(target);
      try {
        SocketChannel otherEnd = LoopbackSockets.connectPair(channel);
        SystemRuntime.INSTANCE.start("tunnel", () -> tunnel.socket().relay(otherEnd));
        return tunnel.roundTripNanos();
      } catch (IOException e) {
        tunnel.socket().close();
        throw e;
      }
    }
  }

  /** Creates a client for authorities that do not change. */
  public static TunnelClient of(
      URI headOffice,
      List<X509Certificate> authorities,
      ProxySettings proxies,
      TunnelCredentials credentials) {
    return new TunnelClient(headOffice, new FixedAuthorities(authorities), proxies, credentials);
  }

  /** The head office's host and port. */
  public Endpoint server() {
    return new Endpoint(Urls.host(url), Urls.port(url));
  }

  /** The proxy on the way to the head office. */
  public Optional<HttpProxy> proxy() {
    try {
      return proxies.proxyFor(url);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  public Tunnel tunnelTo(TunnelTarget target) {
    return new Route(this, target);
  }

  /**
   * Returns the tunnels for {@link AgentDialers#withTunnelFallback}.
   *
   * @param agent one of the head office's agents; empty for the agent beside the coordinator
   */
  public Function<PortKind, Tunnel> toHeadOfficeAgent(Optional<QualifiedAgentId> agent) {
    return port ->
        tunnelTo(
            agent
                .map(agentId -> TunnelTarget.ofAgent(agentId, port))
                .orElse(TunnelTarget.ofHeadOffice(port)));
  }

  /** Returns the dialers for an agent. They fall back to a tunnel if the agent supports that. */
  public AgentDialers dialersOf(AgentMessage.AgentRegistered agent) {
    AgentDialers direct = AgentDialers.of(agent);
    return agent.tunnel().isEmpty()
        ? direct
        : direct.withTunnelFallback(
            port -> tunnelTo(TunnelTarget.ofAgent(agent.qualifiedId(), port)));
  }

  /** Opens a tunnel, and closes it again. */
  public TunnelPath check(TunnelTarget target) throws TunnelException {
    OpenTunnel tunnel = open(target);
    tunnel.socket().close();
    return tunnel.path();
  }

  /**
   * Returns why the target cannot be used. Without a proxy, it also probes the path with large
   * packets. May take a minute.
   */
  public Optional<NetworkPathFault> findFault(TunnelTarget target) {
    try {
      var _ = check(target);
      return probeNetworkPath();
    } catch (TunnelException e) {
      return Optional.of(e.isAnswered() ? e.fault() : probeNetworkPath().orElse(e.fault()));
    }
  }

  private Optional<NetworkPathFault> probeNetworkPath() {
    try {
      // Tunnels try both IP versions, so one is enough.
      return proxy().isPresent()
          ? Optional.empty()
          : new NetworkPathProbe(server(), PortKind.API, Optional.of(socketFactory()))
              .findFault()
              .filter(fault -> fault.cause() != Cause.ONLY_OTHER_IP_VERSION);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Opens a tunnel, which the caller must relay or close. */
  ClientWebSocket connect(TunnelTarget target) throws TunnelException {
    return open(target).socket();
  }

  private SSLSocketFactory socketFactory() throws IOException {
    return SOCKET_FACTORIES.computeIfAbsent(authorities.read(), ClusterSocketFactory::orSystem);
  }

  private OpenTunnel open(TunnelTarget target) throws TunnelException {
    Optional<HttpProxy> proxy = Optional.empty();
    Optional<ClientWebSocket> pendingSocket = Optional.empty();
    try {
      proxy = proxies.proxyFor(url);
      DialedConnection connection =
          Dialer.of(url, proxies).openTls(socketFactory(), CONNECT_TIMEOUT, RESPONSE_TIMEOUT);
      var path =
          new TunnelPath(
              connection.socket().getLocalAddress().getHostAddress(),
              proxy,
              !ClusterSocketFactory.endsAtCoordinator((SSLSocket) connection.socket()));
      var socket = new ClientWebSocket(url.resolve(TunnelRequest.PATH), connection);
      pendingSocket = Optional.of(socket);
      long responseNanos = request(socket, target, proxy.isPresent() || path.endsTlsEarly());
      pendingSocket = Optional.empty();
      // The head office's own agent is close to the coordinator, but far from a remote site that
      // dials back.
      return new OpenTunnel(
          socket,
          path,
          Math.max(connection.roundTripNanos(), responseNanos / DIAL_BACK_ROUND_TRIPS));
    } catch (IOException e) {
      throw e instanceof TunnelException tunnelException
          ? tunnelException
          : TunnelException.of(server(), proxy, e);
    } finally {
      pendingSocket.ifPresent(ClientWebSocket::close);
    }
  }

  /** Answers the challenge, and returns how many nanoseconds the server took to open the tunnel. */
  private long request(ClientWebSocket socket, TunnelTarget target, boolean heartbeats)
      throws IOException {
    Optional<TunnelProof> proof = credentials.prove(socket.readText(RESPONSE_TIMEOUT), target);
    socket.sendText(StrictJson.text(new TunnelRequest(target, proof, heartbeats)));
    long startNanos = System.nanoTime();
    String text = socket.readText(RESPONSE_TIMEOUT);
    long elapsedNanos = System.nanoTime() - startNanos;
    TunnelAnswer answer =
        ForwardCompatibleJson.read(text.getBytes(StandardCharsets.UTF_8), TunnelAnswer.class);
    if (answer.problem().isPresent()) {
      boolean isCertificateRejected =
          answer.denied() && proof.filter(TunnelProof::hasCertificate).isPresent();
      throw new TunnelException(
          server(),
          new NetworkPathFault(
              isCertificateRejected ? Cause.NOT_ADMITTED : Cause.TUNNEL_FAILED,
              new UntrustedText(answer.problem().get()).text()),
          null);
    }
    return elapsedNanos;
  }
}
