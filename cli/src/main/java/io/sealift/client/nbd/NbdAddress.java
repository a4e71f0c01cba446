package io.sealift.client.nbd;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An export on a Unix socket, written as {@code nbd+unix:///EXPORT?socket=PATH}. */
public record NbdAddress(String export, Path socket) {
  private static final Pattern URL_PATTERN =
      Pattern.compile("nbd\\+unix://(?:/([^?#]*))?\\?socket=([^&#]+)");

  /** Whether a text is meant as an NBD URL, of any transport. */
  public static boolean isNbdUrl(String text) {
    return text.matches("(?is)nbds?(\\+\\w+)?://.*");
  }

  /**
   * Whether the text is an {@code nbd+unix} URL in the supported form. Such a URL has no
   * credentials, so it is safe to print.
   */
  public static boolean isSupportedUrl(String text) {
    return URL_PATTERN.matcher(text).matches();
  }

  /**
   * Parses a URL of the form {@code nbd+unix:///EXPORT?socket=PATH}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static NbdAddress parse(String text) {
    Matcher matcher = URL_PATTERN.matcher(text);
    if (!matcher.matches() || text.matches("(?s).*%(?!\\p{XDigit}{2}).*")) {
      throw new IllegalArgumentException("an NBD URL must be nbd+unix:///EXPORT?socket=PATH");
    }
    return new NbdAddress(
        decoded(Objects.requireNonNullElse(matcher.group(1), "")),
        Path.of(decoded(matcher.group(2))));
  }

  private static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/");
  }

  @Override
  public String toString() {
    return "nbd+unix:///%s?socket=%s".formatted(encoded(export), encoded(socket.toString()));
  }
}
