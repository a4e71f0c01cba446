package io.sealift.protocol.message;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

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

  private static final Pattern IP_LITERAL = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[.*]");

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
    String problem = "other addresses must be IP addresses that other machines can use";
    try {
      if (!IP_LITERAL.matcher(endpoint.host()).matches()
          || !isUsable(InetAddress.getByName(endpoint.host()))) {
        throw new IllegalArgumentException(problem);
      }
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(problem, e);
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
