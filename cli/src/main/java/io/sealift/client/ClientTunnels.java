package io.sealift.client;

import io.sealift.model.QualifiedAgentId;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.dial.Urls;
import io.sealift.net.http.HttpTarget;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelCredentials;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.ClusterSocketFactory;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocketFactory;

/**
 * The tunnels through the API's port that a login can use: to the head office's agent if its ports
 * are closed, and to the API itself behind a proxy that ends TLS. Thread-safe.
 *
 * @param authorities empty if the login trusts only the machine's store
 */
public record ClientTunnels(
    URI api, List<X509Certificate> authorities, ProxySettings proxies, AccessKey key) {
  /** The APIs that this process reaches through a tunnel, by {@link #cacheKey}. */
  private static final Map<List<?>, Dialer> TUNNELED_APIS = new ConcurrentHashMap<>();

  /** Each login keeps its client, so that dialers remember that its tunnel has worked. */
  private static final Map<ClientTunnels, TunnelClient> CLIENTS = new ConcurrentHashMap<>();

  static ClientTunnels of(
      ClientSettings login, Optional<SSLSocketFactory> socketFactory, ProxySettings proxies) {
    List<X509Certificate> authorities =
        socketFactory.orElse(null) instanceof ClusterSocketFactory clusterFactory
            ? clusterFactory.authorities()
            : List.of();
    return new ClientTunnels(login.endpoint(), authorities, proxies, login.accessKey());
  }

  /** Returns the routes to an agent. They end with the tunnel if the coordinator offers one. */
  public AgentDialers agentDialers(
      Endpoint primaryAddress,
      Optional<OtherAddresses> otherAddresses,
      boolean offersTunnel,
      Optional<QualifiedAgentId> tunnelAgent) {
    AgentDialers direct = new AgentDialers(primaryAddress, otherAddresses);
    if (offersTunnel || primaryAddress.host().equals(Urls.host(api))) {
      // On the head office's machine, reading must not depend on the coordinator's tunnel.
      direct = direct.withLoopbackFallback();
    }
    return offersTunnel && api.getScheme().equals("https")
        ? direct.withTunnelFallback(client().toHeadOfficeAgent(tunnelAgent))
        : direct;
  }

  /** Returns a client that opens tunnels with the login's access key. */
  public TunnelClient client() {
    return CLIENTS.computeIfAbsent(
        this, _ -> TunnelClient.of(api, authorities, proxies, TunnelCredentials.of(key)));
  }

  /** Returns the route to the API, if {@link #trySwitchToTunnel} has chosen the tunnel. */
  Optional<Dialer> apiDialer() throws IOException {
    return TUNNELED_APIS.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(TUNNELED_APIS.get(cacheKey()));
  }

  /**
   * Makes all later calls use the API's tunnel, if a handshake has failed because a proxy ends TLS.
   * Inside the tunnel, only the cluster's authority is trusted, so the proxy sees no secret.
   *
   * @param failedTarget the server whose handshake has failed
   * @return whether the caller should connect again
   * @throws TunnelException if the machine trusts the proxy, but no tunnel opens
   */
  public boolean trySwitchToTunnel(HttpTarget failedTarget, IOException failure)
      throws IOException {
    // Another authority than a cluster's might give the name localhost to anybody.
    boolean pinsCluster =
        !authorities.isEmpty()
            && authorities.stream()
                .map(ClusterSocketFactory::authorityName)
                .allMatch(Optional::isPresent);
    if (!TlsErrorClassifier.isUntrusted(failure)
        || !pinsCluster
        || apiDialer().equals(Optional.of(failedTarget.dialer()))) {
      return false;
    }
    TunnelClient anonymous = TunnelClient.of(api, authorities, proxies, TunnelCredentials.NONE);
    try {
      var _ = anonymous.check(TunnelTarget.API);
    } catch (TunnelException e) {
      if (TlsErrorClassifier.isUntrusted(e.getCause())) {
        return false;
      }
      throw e;
    }
    // The coordinator's certificate may lack the proxy's name. But it has the name localhost, which
    // no site and no producer gets.
    TUNNELED_APIS.putIfAbsent(
        cacheKey(),
        Dialer.through(
            new Endpoint("localhost", Urls.port(api)), anonymous.tunnelTo(TunnelTarget.API)));
    return true;
  }

  private List<?> cacheKey() throws IOException {
    return List.of(api, authorities, proxies.proxyFor(api));
  }
}
