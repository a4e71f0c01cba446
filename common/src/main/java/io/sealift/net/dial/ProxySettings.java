package io.sealift.net.dial;

import io.sealift.runtime.config.IpLiterals;
import io.sealift.runtime.config.Loopback;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Chooses a proxy as {@code HTTPS_PROXY}, {@code HTTP_PROXY}, {@code ALL_PROXY} and {@code
 * NO_PROXY} say. A variable in lower case wins. Connections to this machine never use a proxy. Safe
 * for use by many threads.
 */
public final class ProxySettings {
  /** A configuration without proxies, so that all connections are direct. */
  public static final ProxySettings NONE = new ProxySettings(Map.of());

  /** The error message for HTTP status 407 (Proxy Authentication Required). */
  public static final String AUTH_REFUSED_MESSAGE =
      "the proxy refuses access; check the user and password in HTTPS_PROXY or HTTP_PROXY";

  private final Map<String, String> environment;

  /**
   * Reads the proxy variables from this environment. A malformed value causes an error only when it
   * is used.
   */
  public ProxySettings(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  /**
   * For messages: {@code " through the proxy HOST:PORT"}, or nothing for a direct connection.
   *
   * @throws IOException if the proxy variable is malformed
   */
  public String describeRoute(URI target) throws IOException {
    return proxyFor(target).map(proxy -> " through the proxy " + proxy).orElse("");
  }

  /**
   * Returns the proxy for this URL, if it needs one.
   *
   * @throws IOException if the proxy's environment variable is malformed; the message does not
   *     repeat its value
   */
  public Optional<HttpProxy> proxyFor(URI target) throws IOException {
    String name = variableFor(target);
    String value = variable(name);
    if (value.isEmpty() || isExempt(target)) {
      return Optional.empty();
    }
    try {
      WebUrl proxy = WebUrl.parseServer(value, "http");
      if (proxy.uri().getScheme().equals("http")) {
        return Optional.of(HttpProxy.of(proxy));
      }
    } catch (IllegalArgumentException e) {
      // The message below names the forms that work.
    }
    throw new IOException(
        "%s: must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT; correct it, or add %s to NO_PROXY"
            .formatted(name, Urls.host(target)));
  }

  /**
   * Returns the proxy variable's value for this URL, with its password, and despite {@code
   * NO_PROXY}. Empty if none is set.
   */
  public String valueFor(URI target) {
    return variable(variableFor(target));
  }

  private String variableFor(URI target) {
    String name = target.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
    // ALL_PROXY often names a SOCKS proxy for other programs, which must not fail our commands.
    return variable(name).isEmpty() && variable("ALL_PROXY").startsWith("http://")
        ? "ALL_PROXY"
        : name;
  }

  private String variable(String name) {
    String lowerCaseValue = environment.getOrDefault(name.toLowerCase(Locale.ROOT), "");
    return (lowerCaseValue.isBlank() ? environment.getOrDefault(name, "") : lowerCaseValue).strip();
  }

  private boolean isExempt(URI target) {
    String host = Urls.host(target).toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
    if (Loopback.isLoopback(host)) {
      return true;
    }
    Optional<InetAddress> address = IpLiterals.parse(host);
    return Pattern.compile("[,\\s]+")
        .splitAsStream("localhost,0.0.0.0," + variable("NO_PROXY").toLowerCase(Locale.ROOT))
        .map(entry ->
            entry.matches("([^:]*|\\[.*]):" + Urls.port(target))
                ? entry.substring(0, entry.lastIndexOf(':'))
                : entry)
        .map(entry -> entry.replaceAll("^\\*?\\.|[\\[\\]]", ""))
        .anyMatch(entry ->
            entry.equals("*")
                || (address.isPresent()
                    ? isInNetwork(address.get(), entry)
                    : ("." + host).endsWith("." + entry)));
  }

  /**
   * Whether the host's address is in the network, which is an IP address or a CIDR range such as
   * {@code 10.0.0.0/8}. No name is looked up.
   */
  private static boolean isInNetwork(InetAddress host, String network) {
    String[] parts = network.split("/", 2);
    Optional<InetAddress> base = IpLiterals.parse(parts[0]);
    if (base.isEmpty() || (parts.length > 1 && !parts[1].matches("[0-9]{1,3}"))) {
      return false;
    }
    byte[] hostBytes = host.getAddress();
    byte[] networkBytes = base.get().getAddress();
    int hostBits = parts.length > 1 ? hostBytes.length * Byte.SIZE - Integer.parseInt(parts[1]) : 0;
    return hostBytes.length == networkBytes.length
        && new BigInteger(1, hostBytes).xor(new BigInteger(1, networkBytes)).bitLength()
            <= hostBits;
  }
}
