package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP proxy.
 *
 * @param authorization the value of {@code Proxy-Authorization}
 */
public record HttpProxy(Endpoint endpoint, Optional<String> authorization) {
  private static final int MAX_HEAD_CHARS = 16 << 10;
  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");

  private static final Pattern AUTH_SCHEME =
      Pattern.compile("(?im)(?:^Proxy-Authenticate:|,) *(Basic|NTLM|Negotiate|Digest)\\b");

  static HttpProxy of(WebUrl url) {
    return new HttpProxy(
        new Endpoint(Urls.host(url.uri()), Urls.port(url.uri())), url.authorization());
  }

  /**
   * Opens an HTTP CONNECT tunnel to the target, on a socket that is connected to this proxy. The
   * proxy resolves the target's host name.
   */
  void openTunnel(Socket socket, Endpoint target) throws IOException {
    String authorizationHeader =
        authorization.map(value -> "Proxy-Authorization: " + value + "\r\n").orElse("");
    String request =
        "CONNECT "
            + target
            + " HTTP/1.1\r\nHost: "
            + target
            + "\r\n"
            + authorizationHeader
            + "\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    String head = readHead(socket.getInputStream());
    int status = parseStatus(head);
    List<String> schemes =
        AUTH_SCHEME.matcher(head).results().map(match -> match.group(1)).distinct().toList();
    if (status == 407
        && !schemes.isEmpty()
        && schemes.stream().noneMatch("Basic"::equalsIgnoreCase)) {
      throw new ProxyException(
          "the proxy %s asks for %s, but Sealift supports only Basic authentication; let the proxy pass %s without a login, or use a local relay such as Cntlm"
              .formatted(this, String.join(" or ", schemes), target),
          true);
    }
    if (status == 407) {
      throw new ProxyException(
          "%s (proxy %s)".formatted(ProxySettings.AUTH_REFUSED_MESSAGE, this), true);
    }
    if (status >= 500) {
      throw failure(target, "status " + status);
    }
    if (status / 100 != 2) {
      throw new ProxyException(
          ("the proxy %s refuses connections to %s (status %d); let it allow CONNECT to port %d,"
                  + " or add the host to NO_PROXY")
              .formatted(this, target, status, target.port()),
          true);
    }
  }

  /**
   * Reads the proxy's response byte by byte, because the bytes after its headers belong to the
   * tunnel.
   */
  private static String readHead(InputStream response) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\n\n", head.length() - 2) < 0
        && head.indexOf("\n\r\n", head.length() - 3) < 0) {
      int nextByte = response.read();
      if (nextByte < 0 || head.length() == MAX_HEAD_CHARS) {
        throw new IOException("its answer is incomplete");
      }
      head.append((char) nextByte);
    }
    return head.toString();
  }

  private static int parseStatus(String head) throws IOException {
    Matcher matcher = STATUS_LINE.matcher(head);
    if (!matcher.lookingAt()) {
      throw new IOException("it is no HTTP proxy");
    }
    return Integer.parseInt(matcher.group(1));
  }

  ProxyException failure(Endpoint target, String reason) {
    return new ProxyException(
        ("no connection to %s through the proxy %s: %s; to connect directly, add the host to"
                + " NO_PROXY")
            .formatted(target, this, reason),
        false);
  }

  /** Returns {@code HOST:PORT}, without the credentials, which must not be logged. */
  @Override
  public String toString() {
    return endpoint.toString();
  }
}
