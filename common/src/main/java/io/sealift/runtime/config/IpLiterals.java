package io.sealift.runtime.config;

import java.net.InetAddress;
import java.util.Optional;

/** Tells IP addresses from host names. Never resolves a name. */
public final class IpLiterals {
  private IpLiterals() {}

  /**
   * Parses an IPv4 address, or an IPv6 address with or without brackets. Empty for the forms that
   * programs or machines read differently: {@code 127.1}, {@code 010.0.0.1} and {@code fe80::1%2}.
   */
  public static Optional<InetAddress> parse(String host) {
    try {
      InetAddress address = InetAddress.ofLiteral(host);
      boolean isPlain =
          host.contains(":") ? !host.contains("%") : host.equals(address.getHostAddress());
      return isPlain ? Optional.of(address) : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
