package io.sealift.agent.server;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;

/** Finds this machine's own address when several machines share a host name. */
public final class LocalAddressResolver {
  private LocalAddressResolver() {}

  /**
   * Returns the first address of the host that belongs to this machine. May wait for the name
   * service.
   *
   * @throws UnknownHostException if the name is unknown, or belongs only to other machines
   */
  public static InetAddress resolve(String host) throws UnknownHostException {
    for (InetAddress address : InetAddress.getAllByName(host)) {
      if (isLocal(address)) {
        return address;
      }
    }
    throw new UnknownHostException("%s is not an address of this machine".formatted(host));
  }

  private static boolean isLocal(InetAddress address) throws UnknownHostException {
    try {
      return address.isAnyLocalAddress()
          || address.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      throw (UnknownHostException)
          new UnknownHostException("this machine's addresses cannot be read").initCause(e);
    }
  }
}
