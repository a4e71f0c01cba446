package io.sealift.coordinator.problem;

import io.sealift.protocol.api.Problem;

/**
 * Shortens a problem's message to the length limit for headlines, by abbreviating long names in it.
 */
final class HeadlineShortener {
  private HeadlineShortener() {}

  /**
   * Shortens the longest words until the message fits {@link Problem#MAX_MESSAGE_LENGTH}. An
   * ellipsis replaces their middle, because similar names tend to differ at the start or the end.
   */
  static String shorten(String message) {
    String shortened = message;
    for (int max = Problem.MAX_MESSAGE_LENGTH;
        shortened.length() > Problem.MAX_MESSAGE_LENGTH && max > 0;
        max--) {
      shortened =
          message.replaceAll(
              "(\\S{%d})\\S{2,}(\\S{%d})".formatted(max / 2, (max - 1) / 2), "$1…$2");
    }
    return shortened;
  }
}
