package io.sealift.client.download;

import io.sealift.client.nbd.NbdAddress;
import io.sealift.net.dial.Urls;
import io.sealift.net.dial.WebUrl;
import java.net.URI;
import java.util.Optional;

/**
 * An HTTP or HTTPS URL. Its credentials and its query are secret: {@link #toString} and all
 * messages leave them out. Immutable.
 */
public final class DownloadUrl {
  private final WebUrl url;
  private final Optional<String> authorization;

  private DownloadUrl(WebUrl url, Optional<String> authorization) {
    this.url = url;
    this.authorization = authorization;
  }

  /**
   * Parses an HTTP or HTTPS URL.
   *
   * @throws IllegalArgumentException if the URL is malformed, has another scheme, or would expose
   *     its password. The message omits the URL, which can contain secrets
   */
  public static DownloadUrl parse(String text) {
    WebUrl url = WebUrl.parse(text).requireConfidentialLogin();
    return new DownloadUrl(url, url.authorization());
  }

  /**
   * Redacts the URL in a command-line argument, as {@link WebUrl#withoutSecrets} does. An NBD
   * address has no secrets.
   */
  public static String withoutSecrets(String argument) {
    return NbdAddress.isSupportedUrl(argument.replaceFirst("^--[a-z-]+=", ""))
        ? argument
        : WebUrl.withoutSecrets(argument);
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

  /**
   * The target of a redirect. It keeps the credentials only for the same scheme, host and port.
   *
   * @throws IllegalArgumentException if the target is malformed, or leads from HTTPS to HTTP
   */
  DownloadUrl resolveRedirect(String location) {
    URI target = target();
    String origin = target.getScheme() + "://" + target.getRawAuthority();
    String path = target.getRawPath().isEmpty() ? "/" : target.getRawPath();
    String absolute;
    if (WebUrl.isUrl(location)) {
      absolute = location;
    } else if (location.startsWith("/")) {
      absolute = (location.startsWith("//") ? target.getScheme() + ":" : origin) + location;
    } else {
      absolute =
          origin
              + (location.startsWith("?") ? path : path.substring(0, path.lastIndexOf('/') + 1))
              + location;
    }
    WebUrl next = WebUrl.parseRedirect(absolute);
    if (isSecure() && !next.uri().getScheme().equals("https")) {
      throw new IllegalArgumentException("it leads from https to http");
    }
    boolean isSameServer =
        target.getScheme().equals(next.uri().getScheme())
            && Urls.host(target).equalsIgnoreCase(Urls.host(next.uri()))
            && Urls.port(target) == Urls.port(next.uri());
    return new DownloadUrl(
        next.uri().getRawPath().contains("./")
            ? WebUrl.parseRedirect(next.uri().normalize().toString())
            : next,
        next.authorization().or(() -> isSameServer ? authorization : Optional.empty()));
  }

  public boolean isSecure() {
    return target().getScheme().equals("https");
  }

  /** The last part of the path, decoded; empty if the path ends with a slash. */
  public String fileName() {
    String path = target().getRawPath();
    return Urls.decode(path.substring(path.lastIndexOf('/') + 1));
  }

  /** The URL to request: with the query, without the credentials. */
  URI target() {
    return url.uri();
  }

  /** The value of the header {@code Authorization}, if the URL has credentials. */
  Optional<String> authorization() {
    return authorization;
  }

  /** The URL without its secrets and its fragment. */
  @Override
  public String toString() {
    return url.toString();
  }
}
