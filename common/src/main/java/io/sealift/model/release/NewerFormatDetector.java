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
   * @param known this release's prefix, with the number 1
   */
  public static Optional<NewerReleaseException> of(String text, String known) {
    String later = Pattern.quote(known).replace("1", "\\E([2-9]|[1-9][0-9])\\Q");
    return Pattern.compile(later).matcher(text).lookingAt()
        ? Optional.of(new NewerReleaseException(Optional.empty()))
        : Optional.empty();
  }

  /**
   * Refuses a text with a newer prefix, for constructors that cannot throw a checked exception.
   *
   * @throws IllegalArgumentException with a {@link NewerReleaseException} as its cause
   */
  public static void refuse(String text, String known) {
    Optional<NewerReleaseException> newer = of(text, known);
    if (newer.isPresent()) {
      throw new IllegalArgumentException(newer.get().getMessage(), newer.get());
    }
  }
}
