package io.sealift.protocol.message;

import io.sealift.runtime.config.IpLiterals;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * Alternative addresses of an agent's machine, for example in its LAN or a VPN. From another
 * network, such an address may reach a different machine. So use an address only after its control
 * port has presented the agent's certificate.
 *
 * @param hosts up to 6 IP addresses, those of IPv6 in brackets
 * @param controlPort the control port at these addresses, if port forwarding makes it differ from
 *     the advertised port
 * @param blockPort the block port at these addresses, under the same condition
 */
public record OtherAddresses(
    List<String> hosts, Optional<Integer> controlPort, Optional<Integer> blockPort) {
  public static final int MAX_HOSTS = 6;

  public OtherAddresses {
    hosts = List.copyOf(hosts);
    if (hosts.isEmpty() || hosts.size() > MAX_HOSTS) {
      throw new IllegalArgumentException("an agent has 1 to 6 other addresses");
    }
    for (String host : hosts) {
      requireUsable(new Endpoint(host, controlPort.orElse(1)));
      requireUsable(new Endpoint(host, blockPort.orElse(1)));
    }
  }

  private static void requireUsable(Endpoint endpoint) {
    if (IpLiterals.parse(endpoint.host()).filter(OtherAddresses::isUsable).isEmpty()) {
      throw new IllegalArgumentException(
          "other addresses must be IP addresses that other machines can use");
    }
  }

  /**
   * Whether other machines can use the address: it is no loopback, wildcard, link-local or
   * multicast address.
   */
  public static boolean isUsable(InetAddress address) {
    return !address.isLoopbackAddress()
        && !address.isAnyLocalAddress()
        && !address.isLinkLocalAddress()
        && !address.isMulticastAddress();
  }
}
