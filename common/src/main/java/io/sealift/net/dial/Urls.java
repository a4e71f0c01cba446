package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import java.net.URI;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;

/** Extracts ports, hosts and credentials from the URLs of web servers and proxies. */
public final class Urls {
  private Urls() {}

  /** The URL's port, or the standard one of its scheme. */
  public static int port(URI url) {
    return url.getPort() < 0 ? standardPort(url) : url.getPort();
  }

  /**
   * Returns the host and port of a URL.
   *
   * @throws UnknownHostException if the URL has no valid host and port
   */
  public static Endpoint server(URI url) throws UnknownHostException {
    try {
      return new Endpoint(Objects.toString(url.getHost(), ""), port(url));
    } catch (IllegalArgumentException e) {
      throw (UnknownHostException) new UnknownHostException(e.getMessage()).initCause(e);
    }
  }

  /**
   * Returns the HTTP {@code Host} header for the URL: its host, plus its port unless that is the
   * scheme's default.
   */
  public static String hostHeader(URI url) {
    return port(url) == standardPort(url) ? url.getHost() : url.getHost() + ":" + url.getPort();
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

  /** Returns {@code USER:PASSWORD} from a URL's encoded credentials. The password may be empty. */
  public static String credentials(String encoded) {
    String decoded = decode(encoded);
    return decoded.contains(":") ? decoded : decoded + ":";
  }

  /**
   * Returns the header value for Basic authentication (RFC 7617): {@code Basic} and the base64 of
   * {@code credentials}, which are {@code USER:PASSWORD}.
   */
  public static String basicAuthorization(String credentials) {
    return "Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
  }
}
