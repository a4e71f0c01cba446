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
  /** The APIs that this process reaches through a tunnel, by {@link #identity}. */
  private static final Map<List<?>, Dialer> BEHIND_PROXY = new ConcurrentHashMap<>();

  /** Each login keeps its client, so that dialers remember that its tunnel has worked. */
  private static final Map<ClientTunnels, TunnelClient> CLIENTS = new ConcurrentHashMap<>();

  static ClientTunnels of(
      ClientSettings login, Optional<SSLSocketFactory> trust, ProxySettings proxies) {
    List<X509Certificate> authorities =
        trust.orElse(null) instanceof ClusterSocketFactory own ? own.authorities() : List.of();
    return new ClientTunnels(login.endpoint(), authorities, proxies, login.accessKey());
  }

  /** Returns the routes to an agent. They end with the tunnel if the coordinator offers one. */
  public AgentDialers agent(
      Endpoint first,
      Optional<OtherAddresses> others,
      Optional<Boolean> tunnel,
      Optional<QualifiedAgentId> tunnelAgent) {
    AgentDialers direct = new AgentDialers(first, others);
    return tunnel.orElse(false) && api.getScheme().equals("https")
        ? direct.orThrough(client().toHeadOfficeAgent(tunnelAgent))
        : direct;
  }

  /** Returns a client that opens tunnels with the login's access key. */
  public TunnelClient client() {
    return CLIENTS.computeIfAbsent(
        this, any -> TunnelClient.of(api, authorities, proxies, TunnelCredentials.of(key)));
  }

  /** Returns the route to the API, if {@link #switchesAfter} has chosen the tunnel. */
  Optional<Dialer> toApi() throws IOException {
    return BEHIND_PROXY.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(BEHIND_PROXY.get(identity()));
  }

  /**
   * Makes all later calls use the API's tunnel, if a handshake has failed because a proxy ends TLS.
   * Inside the tunnel, only the cluster's authority is trusted, so the proxy sees no secret.
   *
   * @param failed the server whose handshake has failed
   * @return whether the caller should connect again
   * @throws TunnelException if the machine trusts the proxy, but no tunnel opens
   */
  public boolean switchesAfter(HttpTarget failed, IOException failure) throws IOException {
    // Another authority than a cluster's might give the name localhost to anybody.
    boolean pinsCluster =
        !authorities.isEmpty()
            && authorities.stream()
                .map(ClusterSocketFactory::authorityName)
                .allMatch(Optional::isPresent);
    if (!TlsErrorClassifier.isUntrusted(failure)
        || !pinsCluster
        || toApi().equals(Optional.of(failed.dialer()))) {
      return false;
    }
    TunnelClient anonymous = TunnelClient.of(api, authorities, proxies, TunnelCredentials.NONE);
    try {
      var unused = anonymous.check(TunnelTarget.API);
    } catch (TunnelException e) {
      if (TlsErrorClassifier.isUntrusted(e.getCause())) {
        return false;
      }
      throw e;
    }
    // The coordinator's certificate may lack the proxy's name. But it has the name localhost, which
    // no site and no producer gets.
    BEHIND_PROXY.putIfAbsent(
        identity(),
        Dialer.through(new Endpoint("localhost", Urls.port(api)), anonymous.to(TunnelTarget.API)));
    return true;
  }

  private List<?> identity() throws IOException {
    return List.of(api, authorities, proxies.proxyFor(api));
  }
}
