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
   * @param known the prefix of format version 1, such as {@code sl1-}
   */
  public static Optional<NewerReleaseException> of(String text, String known) {
    String later = Pattern.quote(known).replace("1", "\\E([2-9]|[1-9][0-9])\\Q");
    return Pattern.compile(later).matcher(text).lookingAt()
        ? Optional.of(new NewerReleaseException(Optional.empty()))
        : Optional.empty();
  }

  /**
   * Throws if the text's prefix shows a newer format version than {@code known}. Meant for
   * constructors that cannot throw a checked exception.
   *
   * @param known the prefix of format version 1, such as {@code sl1-}
   * @throws IllegalArgumentException with a {@link NewerReleaseException} as its cause
   */
  public static void refuse(String text, String known) {
    Optional<NewerReleaseException> newer = of(text, known);
    if (newer.isPresent()) {
      throw new IllegalArgumentException(newer.get().getMessage(), newer.get());
    }
  }
}
