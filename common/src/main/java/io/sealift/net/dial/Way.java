package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * One way to a server: directly, or through a proxy.
 *
 * @param address the one to connect to, which is the proxy's if there is one. Without it, all
 *     addresses of the name are tried
 */
public record Way(Endpoint endpoint, Optional<HttpProxy> proxy, Optional<InetAddress> address) {
  static Way of(Endpoint endpoint, Optional<HttpProxy> proxy) {
    return new Way(endpoint, proxy, Optional.empty());
  }

  /** Dials another port of the same machine, and no other machine. */
  public Dialer toPort(int port) {
    return new Dialer(List.of(new Way(new Endpoint(endpoint.host(), port), proxy, address)));
  }

  Endpoint firstHop() {
    return proxy.map(HttpProxy::endpoint).orElse(endpoint);
  }

  public Way withoutAddress() {
    return of(endpoint, proxy);
  }

  /** Gives the other IP version the second place, because often a whole version is broken. */
  List<Way> at(InetAddress... addresses) {
    List<InetAddress> order = new ArrayList<>(List.of(addresses));
    order.stream()
        .filter(other -> other.getClass() != addresses[0].getClass())
        .findFirst()
        .ifPresent(other -> Collections.swap(order, 1, order.indexOf(other)));
    return order.stream().map(each -> new Way(endpoint, proxy, Optional.of(each))).toList();
  }
}
