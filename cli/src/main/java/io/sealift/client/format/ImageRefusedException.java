package io.sealift.client.format;

import io.sealift.protocol.message.TextSanitizer;

/**
 * Thrown if an image file cannot be imported, because it is damaged, unsupported or unsafe. The
 * message tells the user why.
 */
public final class ImageRefusedException extends Exception {
  public ImageRefusedException(String reason) {
    // Sanitize the reason, because it may quote names from the untrusted file.
    super(TextSanitizer.of(reason));
  }

  /**
   * Refuses the image if a check has failed. {@code reason} is a format string for {@code values}.
   *
   * @throws ImageRefusedException with the formatted reason, if {@code isWrong} is true
   */
  @SuppressWarnings("AnnotateFormatMethod") // @FormatMethod is not on the class path.
  public static void refuseIf(boolean isWrong, String reason, Object... values)
      throws ImageRefusedException {
    if (isWrong) {
      throw new ImageRefusedException(reason.formatted(values));
    }
  }
}
