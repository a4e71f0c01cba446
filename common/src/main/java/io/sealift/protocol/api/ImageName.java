package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a name as users write it: {@code [ACCOUNT/]NAME}, and then {@code :latest}, {@code
 * :7}, {@code @DIGEST} or nothing. No image has {@code @} or {@code /} in its name.
 *
 * @param version what follows the colon
 * @param digest what follows the {@code @}; it may be malformed
 */
public record ImageName(
    Optional<String> account, String name, Optional<String> version, Optional<String> digest) {
  private static final Pattern PATTERN =
      Pattern.compile("(?:([^/]+)/)?([^/]+?)(?::([0-9]+|latest)|@([^/]*))?");

  /** Splits a text such as {@code acme/web:7} into its parts. Empty if it is not an image name. */
  public static Optional<ImageName> parse(String text) {
    Matcher parts = PATTERN.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new ImageName(
            Optional.ofNullable(parts.group(1)),
            parts.group(2),
            Optional.ofNullable(parts.group(3)),
            Optional.ofNullable(parts.group(4))));
  }

  /**
   * Whether an access key's scope covers the image {@code owner/name}. A scope entry without an
   * account matches only images of {@code keyAccount}, the account of the access key.
   *
   * @param scope empty for all names
   */
  public static boolean isInScope(
      List<String> scope, AccountId keyAccount, AccountId owner, String name) {
    return scope.isEmpty()
        || scope.contains(owner + "/" + name)
        || (owner.equals(keyAccount) && scope.contains(name));
  }

  /**
   * Whether the text selects one version, as {@code web:7} or {@code web@DIGEST} do, unlike the
   * bare name {@code web}.
   */
  public static boolean hasVersion(String text) {
    return parse(text)
        .filter(parts -> parts.version.isPresent() || parts.digest.isPresent())
        .isPresent();
  }
}
