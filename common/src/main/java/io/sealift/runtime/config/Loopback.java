package io.sealift.runtime.config;

import java.net.InetAddress;
import java.util.Locale;

/** Recognizes addresses that only processes on this machine can reach. */
public final class Loopback {
  private Loopback() {}

  /** Whether the host is {@code localhost} or a loopback address. Does not resolve names. */
  public static boolean isLoopback(String host) {
    return host.toLowerCase(Locale.ROOT).equals("localhost")
        || IpLiterals.parse(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }
}
