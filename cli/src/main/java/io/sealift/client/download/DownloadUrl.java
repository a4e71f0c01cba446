package io.sealift.client.download;

import io.sealift.client.nbd.NbdAddress;
import io.sealift.net.dial.Urls;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP or HTTPS URL. Its credentials and its query are secret: {@link #toString} and all
 * messages leave them out. Immutable.
 */
public final class DownloadUrl {
  private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]+://");
  private static final Pattern URL =
      Pattern.compile("(?is)(https?://)(?:([^/?#]*)@)?([^?#]*)(\\?[^#]*)?(?:#.*)?");

  /**
   * Matches ambiguous URLs such as {@code https://a:12/b@c}. That could mean the user {@code a}
   * with the password {@code 12/b}, or the host {@code a} with port 12 and the path {@code /b@c}.
   */
  private static final String AMBIGUOUS_CREDENTIALS = "://[^/?#@:]*:[^/?#@]*/[^?#]*@";

  private static final int MAX_PORT = 65_535;

  private final URI target;
  private final String displayText;
  private final Optional<String> credentials;

  private DownloadUrl(URI target, String displayText, Optional<String> credentials) {
    this.target = target;
    this.displayText = displayText;
    this.credentials = credentials;
  }

  /** Whether an argument is meant as a URL, of any scheme. */
  public static boolean isUrl(String text) {
    return SCHEME.matcher(text).lookingAt();
  }

  /**
   * Parses an HTTP or HTTPS URL.
   *
   * @throws IllegalArgumentException if the URL is malformed or has another scheme. The message
   *     omits the URL, which can contain secrets
   */
  public static DownloadUrl parse(String text) {
    if (text.matches("(?s)\\w+" + AMBIGUOUS_CREDENTIALS + ".*")) {
      throw new IllegalArgumentException(
          "the URL is ambiguous; write / in a password as %2F, and @ in a path as %40");
    }
    return parseUnambiguous(text);
  }

  private static DownloadUrl parseUnambiguous(String text) {
    Matcher matcher = URL.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("only https:// and http:// URLs are supported");
    }
    String displayText =
        matcher.group(1).toLowerCase(Locale.ROOT) + percentEncode(matcher.group(3));
    try {
      URI target =
          new URI(displayText + percentEncode(Objects.requireNonNullElse(matcher.group(4), "")));
      if (target.getHost() == null || target.getPort() > MAX_PORT) {
        throw new URISyntaxException("", "no host");
      }
      return new DownloadUrl(
          target, displayText, Optional.ofNullable(matcher.group(2)).map(Urls::credentials));
    } catch (URISyntaxException | IllegalArgumentException e) {
      // The cause is left out, because its message contains the URL.
      throw new IllegalArgumentException(
          "the URL is malformed; check its host, and percent-encode special characters");
    }
  }

  /**
   * Redacts the URL in a command-line argument. For example, {@code https://me:pw@host/a?sig=1}
   * becomes {@code https://USER:PASSWORD@host/a?QUERY}.
   */
  public static String withoutSecrets(String argument) {
    if (NbdAddress.isSupportedUrl(argument.replaceFirst("^--[a-z-]+=", ""))) {
      return argument;
    }
    return argument
        .replaceFirst(AMBIGUOUS_CREDENTIALS + "|://[^/?#]*@", "://USER:PASSWORD@")
        .replaceFirst("(?s)(://[^?#]*)[?#].*", "$1?QUERY");
  }

  /**
   * Redacts the credentials and query of each URL in {@code arguments} wherever {@code message}
   * quotes that URL.
   */
  public static String withoutSecrets(String message, String[] arguments) {
    String redacted = message;
    for (String argument : arguments) {
      if (argument.contains("://")) {
        String url = argument.substring(argument.indexOf("://"));
        redacted = redacted.replace(url, withoutSecrets(url));
      }
    }
    return redacted;
  }

  /** Percent-encodes the characters that browsers and servers tolerate but {@link URI} rejects. */
  private static String percentEncode(String text) {
    StringBuilder escaped = new StringBuilder();
    for (byte octet : text.getBytes(StandardCharsets.UTF_8)) {
      boolean isAllowed = octet > ' ' && "\"<>\\^`{|}".indexOf(octet) < 0;
      escaped.append(isAllowed ? Character.toString(octet) : "%%%02X".formatted(octet));
    }
    return escaped.toString();
  }

  /**
   * The target of a redirect. It keeps the credentials only for the same scheme, host and port.
   *
   * @throws IllegalArgumentException if the target is malformed, or leads from HTTPS to HTTP
   */
  DownloadUrl resolveRedirect(String location) {
    String origin = target.getScheme() + "://" + target.getRawAuthority();
    String path = target.getRawPath().isEmpty() ? "/" : target.getRawPath();
    String absolute;
    if (isUrl(location)) {
      absolute = location;
    } else if (location.startsWith("/")) {
      absolute = (location.startsWith("//") ? target.getScheme() + ":" : origin) + location;
    } else {
      absolute =
          origin
              + (location.startsWith("?") ? path : path.substring(0, path.lastIndexOf('/') + 1))
              + location;
    }
    DownloadUrl next = parseUnambiguous(absolute);
    if (isSecure() && !next.isSecure()) {
      throw new IllegalArgumentException("it leads from https to http");
    }
    boolean isSameServer =
        isSecure() == next.isSecure()
            && target.getHost().equalsIgnoreCase(next.target.getHost())
            && Urls.port(target) == Urls.port(next.target);
    URI normalized =
        next.target.getRawPath().contains("./") ? next.target.normalize() : next.target;
    return new DownloadUrl(
        normalized,
        next.displayText,
        isSameServer ? next.credentials.or(() -> credentials) : next.credentials);
  }

  public boolean isSecure() {
    return target.getScheme().equals("https");
  }

  /** The last part of the path, decoded; empty if the path ends with a slash. */
  public String fileName() {
    return Urls.decode(target.getRawPath().substring(target.getRawPath().lastIndexOf('/') + 1));
  }

  /** The URL to request: with the query, without the credentials. */
  URI target() {
    return target;
  }

  /** The value of the header {@code Authorization}, if the URL has credentials. */
  Optional<String> authorization() {
    return credentials.map(Urls::basicAuthorization);
  }

  /** The URL without its secrets and its fragment. */
  @Override
  public String toString() {
    return displayText;
  }
}
