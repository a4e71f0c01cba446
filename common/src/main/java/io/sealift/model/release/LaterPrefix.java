package io.sealift.model.release;

import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes a token, digest or statement with a higher number in its prefix, as {@code sl2-}. */
public final class LaterPrefix {
  private LaterPrefix() {}

  /**
   * Returns the refusal of such a text.
   *
   * @param known this release's prefix, with the number 1
   */
  public static Optional<NewerReleaseException> of(String text, String known) {
    String later = Pattern.quote(known).replace("1", "\\E([2-9]|[1-9][0-9])\\Q");
    return Pattern.compile(later).matcher(text).lookingAt()
        ? Optional.of(new NewerReleaseException(Optional.empty()))
        : Optional.empty();
  }

  /** Throws that refusal as the cause of an {@link IllegalArgumentException}, for constructors. */
  public static void refuse(String text, String known) {
    Optional<NewerReleaseException> newer = of(text, known);
    if (newer.isPresent()) {
      throw new IllegalArgumentException(newer.get().getMessage(), newer.get());
    }
  }
}
