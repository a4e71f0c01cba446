package io.sealift.coordinator.problem;

import io.sealift.protocol.api.Problem;

/**
 * Shortens a problem's message to the length limit for headlines, by abbreviating long names in it.
 */
final class HeadlineShortener {
  private HeadlineShortener() {}

  /**
   * Shortens the longest words until the message fits {@link Problem#MAX_MESSAGE}. An ellipsis
   * replaces their middle, because similar names tend to differ at the start or the end.
   */
  static String fitted(String message) {
    String fitted = message;
    for (int most = Problem.MAX_MESSAGE;
        fitted.length() > Problem.MAX_MESSAGE && most > 0;
        most--) {
      fitted =
          message.replaceAll(
              "(\\S{%d})\\S{2,}(\\S{%d})".formatted(most / 2, (most - 1) / 2), "$1…$2");
    }
    return fitted;
  }
}
