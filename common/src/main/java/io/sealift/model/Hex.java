package io.sealift.model;

/**
 * Checks hexadecimal text. A regular expression is too slow for the millions of hexadecimal values
 * in a journal.
 */
public final class Hex {
  private Hex() {}

  /** Whether the text consists of exactly this number of lower-case hexadecimal digits. */
  public static boolean hasDigits(String text, int digits) {
    if (text.length() != digits) {
      return false;
    }
    for (int i = 0; i < digits; i++) {
      char c = text.charAt(i);
      if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
        return false;
      }
    }
    return true;
  }
}
