package io.sealift.client.format;

import io.sealift.protocol.message.TextSanitizer;

/** An image file that cannot be imported. The message is the reason, for users. */
public final class ImageRefusedException extends Exception {
  public ImageRefusedException(String reason) {
    // Sanitize the reason, because it may quote names from the untrusted file.
    super(TextSanitizer.of(reason));
  }

  /**
   * Throws if {@code isWrong}. The reason is a format for {@link String#formatted}. Refuses the
   * image if a check has failed.
   *
   * @throws ImageRefusedException with the formatted reason, if {@code isWrong} is true
   */
  @SuppressWarnings("AnnotateFormatMethod") // The annotation's library is no dependency.
  public static void refuseIf(boolean isWrong, String reason, Object... values)
      throws ImageRefusedException {
    if (isWrong) {
      throw new ImageRefusedException(reason.formatted(values));
    }
  }
}
