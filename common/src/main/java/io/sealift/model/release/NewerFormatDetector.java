package io.sealift.model.release;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes text, such as a token or digest, that a newer release has written: its prefix has a
 * higher format version, for example {@code sl2-} instead of {@code sl1-}.
 */
public final class NewerFormatDetector {
  private NewerFormatDetector() {}

  /**
   * Returns an exception if the text's prefix has a higher format version than this release knows.
   *
   * @param knownPrefix the prefix of format version 1, such as {@code sl1-}
   */
  public static Optional<NewerReleaseException> detect(String text, String knownPrefix) {
    String newerPrefixRegex = Pattern.quote(knownPrefix).replace("1", "\\E([2-9]|[1-9][0-9])\\Q");
    return Pattern.compile(newerPrefixRegex).matcher(text).lookingAt()
        ? Optional.of(new NewerReleaseException(Optional.empty()))
        : Optional.empty();
  }

  /**
   * Throws if the text's prefix shows a newer format version than {@code knownPrefix}. Meant for
   * constructors that cannot throw a checked exception.
   *
   * @param knownPrefix the prefix of format version 1, such as {@code sl1-}
   * @throws IllegalArgumentException with a {@link NewerReleaseException} as its cause
   */
  public static void rejectIfNewer(String text, String knownPrefix) {
    Optional<NewerReleaseException> exception = detect(text, knownPrefix);
    if (exception.isPresent()) {
      throw new IllegalArgumentException(exception.get().getMessage(), exception.get());
    }
  }
}
