package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * One route to a server: directly, through a proxy, or through a tunnel.
 *
 * @param address the IP address to connect to, which is the proxy's if there is one. Without it,
 *     all addresses of the name are tried
 */
public record DialRoute(
    Endpoint endpoint,
    Optional<HttpProxy> proxy,
    Optional<InetAddress> address,
    Optional<Tunnel> tunnel) {
  static DialRoute of(Endpoint endpoint, Optional<HttpProxy> proxy) {
    return new DialRoute(endpoint, proxy, Optional.empty(), Optional.empty());
  }

  static DialRoute of(Endpoint endpoint, Tunnel tunnel) {
    return new DialRoute(endpoint, Optional.empty(), Optional.empty(), Optional.of(tunnel));
  }

  /** Whether the route has neither a proxy nor a tunnel. */
  public boolean isDirect() {
    return proxy.isEmpty() && tunnel.isEmpty();
  }

  /** Returns a dialer for another port, restricted to this route's IP address and proxy. */
  public Dialer toPort(int port) {
    return new Dialer(
        List.of(
            new DialRoute(new Endpoint(endpoint.host(), port), proxy, address, Optional.empty())));
  }

  Endpoint firstHop() {
    return proxy.map(HttpProxy::endpoint).orElse(endpoint);
  }

  public DialRoute withoutAddress() {
    return new DialRoute(endpoint, proxy, Optional.empty(), tunnel);
  }

  /**
   * Returns one route for each address. If there are both IPv4 and IPv6 addresses, the first two
   * routes use different families, so that a network on which one IP version is broken costs only
   * one failed attempt.
   */
  List<DialRoute> forAddresses(InetAddress... addresses) {
    List<InetAddress> orderedAddresses = new ArrayList<>(List.of(addresses));
    orderedAddresses.stream()
        .filter(other -> other.getClass() != addresses[0].getClass())
        .findFirst()
        .ifPresent(other -> Collections.swap(orderedAddresses, 1, orderedAddresses.indexOf(other)));
    return orderedAddresses.stream()
        .map(ipAddress -> new DialRoute(endpoint, proxy, Optional.of(ipAddress), tunnel))
        .toList();
  }
}
