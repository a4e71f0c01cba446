package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.config.Loopback;
import java.net.URI;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;

/** Extracts ports, hosts and credentials from the URLs of web servers and proxies. */
public final class Urls {
  private Urls() {}

  /**
   * The URL's host, or an empty string. {@link URI#getHost} is null for a name with an underscore.
   */
  public static String host(URI url) {
    return hostAndPort(url).replaceFirst(":[0-9]*$", "");
  }

  /** The URL's port, or the standard one of its scheme. */
  public static int port(URI url) {
    String port = hostAndPort(url).substring(host(url).length());
    return port.matches(":[0-9]{1,9}") ? Integer.parseInt(port.substring(1)) : standardPort(url);
  }

  /** The URL's percent-encoded credentials, if it has any. */
  public static Optional<String> userInfo(URI url) {
    return Optional.ofNullable(url.getRawAuthority())
        .filter(authority -> authority.contains("@"))
        .map(authority -> authority.substring(0, authority.lastIndexOf('@')));
  }

  private static String hostAndPort(URI url) {
    return Objects.toString(url.getRawAuthority(), "").replaceFirst(".*@", "");
  }

  /**
   * Returns the host and port of a URL.
   *
   * @throws UnknownHostException if the URL has no valid host and port
   */
  public static Endpoint server(URI url) throws UnknownHostException {
    try {
      return new Endpoint(host(url), port(url));
    } catch (IllegalArgumentException e) {
      throw (UnknownHostException) new UnknownHostException(e.getMessage()).initCause(e);
    }
  }

  /**
   * Returns the HTTP {@code Host} header for the URL: its host, plus its port unless that is the
   * scheme's default.
   */
  public static String hostHeader(URI url) {
    return port(url) == standardPort(url) ? host(url) : host(url) + ":" + port(url);
  }

  private static int standardPort(URI url) {
    return "https".equals(url.getScheme()) ? 443 : 80;
  }

  /**
   * Percent-decodes a URL's path or credentials. A plus sign is not turned into a space.
   *
   * @throws IllegalArgumentException if an escape is malformed
   */
  public static String decode(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /**
   * Whether a login or a token may be sent to this URL: it uses TLS, or names the loopback
   * interface, for which no proxy is used.
   */
  public static boolean isConfidential(URI url) {
    return "https".equals(url.getScheme()) || Loopback.isLoopback(host(url));
  }
}
