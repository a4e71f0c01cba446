package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the addresses at which other machines may reach this machine, without sending network
 * traffic.
 */
public final class MachineAddresses {
  /**
   * Matches the interfaces of local container and VM networks. They are skipped, because their
   * guests can also reach the machine's other addresses.
   */
  private static final Pattern VIRTUAL_INTERFACE =
      Pattern.compile(
          "(docker|virbr|lxcbr|lxdbr|incusbr|podman|cni|flannel|cali|kube-).*|br-[0-9a-f]{12}");

  private MachineAddresses() {}

  /**
   * Returns this machine's IP addresses as URL hosts, such as {@code 192.0.2.7} or {@code
   * [2001:db8::7]}, ordered by interface index. Empty if the system cannot list them.
   */
  public static List<String> list() {
    List<String> hosts = new ArrayList<>();
    try {
      for (NetworkInterface networkInterface :
          NetworkInterface.networkInterfaces()
              .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
              .toList()) {
        if (networkInterface.isUp()) {
          hosts.addAll(
              usableAddresses(
                  networkInterface.getName(), networkInterface.inetAddresses().toList()));
        }
      }
    } catch (SocketException e) {
      return List.of();
    }
    return hosts.stream().distinct().toList();
  }

  /**
   * Returns an interface's addresses that are worth advertising. IPv6 addresses are included only
   * if it has no IPv4 address, because they are long and change daily.
   */
  static List<String> usableAddresses(String interfaceName, List<InetAddress> addresses) {
    List<InetAddress> usable = addresses.stream().filter(OtherAddresses::isUsable).toList();
    boolean hasIpv4 = usable.stream().anyMatch(Inet4Address.class::isInstance);
    return VIRTUAL_INTERFACE.matcher(interfaceName).matches()
        ? List.of()
        : usable.stream()
            .filter(address -> !hasIpv4 || address instanceof Inet4Address)
            .map(address -> Endpoint.toUrlHost(address.getHostAddress()))
            .sorted()
            .toList();
  }
}
