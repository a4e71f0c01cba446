package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import java.net.IDN;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one parser for the HTTP and HTTPS URLs that users give. It accepts what curl accepts, which
 * is more than {@link URI} does: underscores and other scripts in a host name, and raw special
 * characters in a password, path or query.
 *
 * <p>The credentials and the query are secret. Neither {@link #toString} nor the message of an
 * exception has a part of them. Immutable.
 */
public final class WebUrl {
  private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+)://");
  private static final Pattern PARTS =
      Pattern.compile("(?s)(?:([^/?#]*)@)?([^/?#]*)([^?#]*)(\\?[^#]*)?(#.*)?");
  private static final Pattern SERVER = Pattern.compile("(\\[[^\\]]*]|[^:]*)(?::([0-9]{1,9})?)?");
  private static final Pattern ESCAPE = Pattern.compile("%\\p{XDigit}{2}");

  /** A host name or an IPv4 address after an at sign, as it would follow a password. */
  private static final Pattern LATER_HOST =
      Pattern.compile("(?s)#.*@|@[^/?#@]*[A-Za-z][\\w-]*(:\\d+)?/|@(\\d+\\.){3}\\d+");

  /** The end of a query parameter's name that announces a login, such as {@code private_token}. */
  private static final Pattern TOKEN_PARAMETER =
      Pattern.compile("(?i)(token|password|secret|api[_-]?key)=[^&]");

  private final URI uri;

  /** The decoded bytes of {@code USER:PASSWORD}, as ISO 8859-1 text. */
  private final Optional<String> credentials;

  private WebUrl(URI uri, Optional<String> credentials) {
    this.uri = uri;
    this.credentials = credentials;
  }

  /** Whether a text is meant as a URL, of any scheme. */
  public static boolean isUrl(String text) {
    return SCHEME.matcher(withTwoSlashes(text)).lookingAt();
  }

  /** Like curl, accepts one to three slashes. A CI tool that takes a URL for a path leaves one. */
  private static String withTwoSlashes(String text) {
    return text.replaceFirst("(?i)^(https?):/{1,3}", "$1://");
  }

  /**
   * Parses the URL of a resource.
   *
   * @throws IllegalArgumentException if it is malformed, has another scheme, or if its host may be
   *     the start of a password, as in {@code https://me:12/34@host/a}
   */
  public static WebUrl parse(String text) {
    Matcher parts = PARTS.matcher(afterScheme(text));
    if (parts.matches()
        && parts.group().substring(parts.end(2)).contains("@")
        && (parts.group(1) != null || parts.group(2).contains(":"))) {
      boolean isAddress = parts.group(2).matches("(?i)(localhost|(\\d+\\.){3}\\d+|\\[.*])(:\\d+)?");
      if (!isAddress
          && (!parts.group(2).matches("[^:]*\\.[^:]*(:\\d+)?")
              || LATER_HOST.matcher(parts.group().substring(parts.end(2))).find())) {
        throw new IllegalArgumentException(
            "the URL is ambiguous; in a password, write / as %2F, ? as %3F and # as %23; in a path,"
                + " write @ as %40");
      }
    }
    return parseRedirect(text);
  }

  /**
   * Parses the URL of a server or a proxy, in which everything before the last at sign is
   * credentials.
   *
   * @param defaultScheme counts if the text has no scheme
   * @throws IllegalArgumentException if it is malformed, or has another scheme
   */
  public static WebUrl parseServer(String text, String defaultScheme) {
    String url = isUrl(text) ? withTwoSlashes(text) : defaultScheme + "://" + text;
    int start = url.indexOf("://") + "://".length();
    int end = Math.max(start, url.lastIndexOf('@'));
    return parseRedirect(
        url.substring(0, start) + encode(url.substring(start, end), "/?#") + url.substring(end));
  }

  /**
   * Parses a URL that a program has written, and so is never ambiguous.
   *
   * @throws IllegalArgumentException if it is malformed, or has another scheme
   */
  public static WebUrl parseRedirect(String text) {
    Matcher parts = PARTS.matcher(afterScheme(text));
    Matcher server = SERVER.matcher(parts.matches() ? parts.group(2) : "");
    try {
      if (server.matches()) {
        String host =
            server.group(1).startsWith("[")
                ? server.group(1)
                : IDN.toASCII(Urls.decode(server.group(1)));
        // An endpoint validates the host and the port. It takes no zone of an IPv6 address.
        var _ =
            new Endpoint(
                host.replaceFirst("%[\\w.%-]+]$", "]"),
                Integer.parseInt(Objects.toString(server.group(2), "80")));
        String origin =
            text.substring(0, text.indexOf(':')).toLowerCase(Locale.ROOT)
                + "://"
                + host
                + (server.group(2) == null ? "" : ":" + server.group(2));
        return new WebUrl(
            new URI(
                origin
                    + encode(parts.group(3), "[]")
                    + encode(Objects.toString(parts.group(4), ""), "")),
            Optional.ofNullable(parts.group(1)).map(WebUrl::decodeCredentials));
      }
    } catch (URISyntaxException | IllegalArgumentException e) {
      // The exception is dropped, because its message quotes the URL.
    }
    throw new IllegalArgumentException(
        "the URL is malformed; check its host and port, and percent-encode special characters");
  }

  private static String afterScheme(String text) {
    String url = withTwoSlashes(text);
    Matcher scheme = SCHEME.matcher(url);
    if (!scheme.lookingAt() || !scheme.group(1).matches("(?i)https?")) {
      throw new IllegalArgumentException("only https:// and http:// URLs are supported");
    }
    return url.substring(scheme.end());
  }

  /** Percent-encodes what {@link URI} rejects, and the further characters. Valid escapes stay. */
  private static String encode(String text, String further) {
    String octets = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    StringBuilder encoded = new StringBuilder();
    for (int index = 0; index < octets.length(); index++) {
      char octet = octets.charAt(index);
      boolean isAllowed =
          octet == '%'
              ? ESCAPE.matcher(octets).region(index, octets.length()).lookingAt()
              : octet > ' ' && octet <= '~' && ("\"<>\\^`{|}" + further).indexOf(octet) < 0;
      encoded.append(isAllowed ? String.valueOf(octet) : "%%%02X".formatted((int) octet));
    }
    return encoded.toString();
  }

  private static String decodeCredentials(String text) {
    String decoded = URLDecoder.decode(encode(text, "+"), StandardCharsets.ISO_8859_1);
    return decoded.contains(":") ? decoded : decoded + ":";
  }

  /**
   * Redacts a URL in any text, even a malformed one. For example, {@code
   * https://me:pw@host/a?sig=1} becomes {@code https://USER:PASSWORD@host/a?QUERY}.
   */
  public static String withoutSecrets(String argument) {
    String text = argument.replaceFirst("(?i)(^|=)(https?):/{1,3}", "$1$2://");
    String credentials = "://[^/?#]*@";
    try {
      var _ = parse(text.replaceFirst("(?s).*?://", "http://"));
    } catch (IllegalArgumentException e) {
      credentials = "(?s)://.*@";
    }
    return text.replaceFirst(credentials, "://USER:PASSWORD@")
        .replaceFirst("(?s)(://[^?#]*)[?#].*", "$1?QUERY");
  }

  /**
   * Returns the URL to request: with the query, without credentials and fragment. Read its host and
   * port with {@link Urls}.
   */
  public URI uri() {
    return uri;
  }

  /** Returns {@link #uri} with the percent-encoded credentials. */
  public URI uriWithCredentials() {
    return credentials
        .map(text ->
            URLEncoder.encode(text, StandardCharsets.ISO_8859_1)
                .replace("+", "%20")
                .replaceFirst("%3A", ":"))
        .map(userInfo -> URI.create(uri.toString().replaceFirst("://", "://" + userInfo + "@")))
        .orElse(uri);
  }

  /**
   * Returns {@link #uri} for a setting that takes neither credentials nor a query.
   *
   * @throws IllegalArgumentException if the URL has one of them
   */
  public URI plainUri() {
    if (credentials.isPresent() || uri.getRawQuery() != null) {
      throw new IllegalArgumentException("the URL must have no user, password or query");
    }
    return uri;
  }

  /**
   * Returns this URL, unless other machines could read its credentials, or a token in its query.
   *
   * @throws IllegalArgumentException if it has one of them, and leaves this machine without TLS
   */
  public WebUrl requireConfidentialLogin() {
    boolean hasToken = TOKEN_PARAMETER.matcher(Objects.toString(uri.getRawQuery(), "")).find();
    if ((credentials.isPresent() || hasToken) && !Urls.isConfidential(uri)) {
      throw new IllegalArgumentException(
          "a URL with a user, a password or a token must begin with https://");
    }
    return this;
  }

  /** Returns the header value for Basic authentication (RFC 7617), if the URL has credentials. */
  public Optional<String> authorization() {
    return credentials.map(text ->
        "Basic " + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.ISO_8859_1)));
  }

  /** Returns the URL without its secrets. */
  @Override
  public String toString() {
    return uri.getScheme() + "://" + uri.getRawAuthority() + uri.getRawPath();
  }
}
