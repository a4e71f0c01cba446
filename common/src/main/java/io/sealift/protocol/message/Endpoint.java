package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/** The address of a server, written {@code host:port}. An IPv6 address is in brackets. */
public record Endpoint(String host, int port) {
  private static final Pattern HOST = Pattern.compile("[\\w.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}]");
  private static final int MAX_PORT = 65_535;

  public Endpoint {
    if (!HOST.matcher(host).matches() || !isValidUrlHost(host)) {
      throw new IllegalArgumentException("host is neither a name nor an address");
    }
    if (port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException("port must be 1 to 65535: " + port);
    }
  }

  /**
   * Whether the host name is valid in a URL. Sites supply these names, and an invalid one would
   * cause an exception later, when a URL is built.
   */
  private static boolean isValidUrlHost(String host) {
    try {
      // Java knows no underscore in a name, but DNS and Compose do.
      return new URI("https://" + host.replace('_', 'a')).getHost() != null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /**
   * Creates an endpoint, and also accepts an IPv6 address without brackets. Its zone id is dropped,
   * because it means nothing to other machines.
   */
  public static Endpoint of(String host, int port) {
    return new Endpoint(toUrlHost(host), port);
  }

  /** Returns the host as a URL writes it, with brackets around an IPv6 address. */
  public static String toUrlHost(String host) {
    boolean needsBrackets = host.contains(":") && !host.startsWith("[");
    return needsBrackets ? "[" + host.replaceFirst("%.*", "") + "]" : host;
  }

  /**
   * Parses {@code host:port}.
   *
   * @throws IllegalArgumentException if the text has another form, or an invalid host or port
   */
  @JsonCreator
  public static Endpoint parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException("endpoint must be host:port: " + text);
    }
    try {
      return new Endpoint(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("endpoint must be host:port: " + text, e);
    }
  }

  @JsonValue
  @Override
  public String toString() {
    return host + ":" + port;
  }
}
