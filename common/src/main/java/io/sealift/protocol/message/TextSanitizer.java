package io.sealift.protocol.message;

import java.util.regex.Pattern;

/**
 * Makes untrusted text safe to display, for example an agent's error message, a tag or a
 * description. Some characters control a terminal or change the order of a line, so that a reader
 * sees something else. These are control characters (also those above ASCII, such as U+009B), line
 * separators, bidirectional marks and invisible characters. The joiners of Persian words and of
 * emojis are allowed.
 */
public final class TextSanitizer {
  /** The most characters that {@link #of(String)} keeps. */
  public static final int MAX_CHARACTERS = 1_000;

  /** The error message for a field that contains control or bidirectional characters. */
  public static final String UNSAFE_TEXT_MESSAGE =
      "must not have control or bidirectional characters";

  /**
   * Matches control and invisible characters. That includes the four Hangul fillers, which are
   * letters that show nothing.
   */
  private static final Pattern UNSAFE_CHARACTER =
      Pattern.compile(
          "[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}\\u115f\\u1160\\u3164\\uffa0&&[^\\u200c\\u200d]]");

  private static final String ELLIPSIS = "…";

  private TextSanitizer() {}

  /**
   * Whether the text is free of characters that could manipulate the display of a terminal or web
   * page.
   */
  public static boolean isPrintable(String text) {
    // Nearly all texts are plain ASCII, and the pattern is slow.
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return !UNSAFE_CHARACTER.matcher(text).find(i);
      }
    }
    return true;
  }

  /**
   * Replaces each character that could manipulate the display of a terminal or web page with a
   * question mark.
   */
  public static String printable(String text) {
    return isPrintable(text) ? text : UNSAFE_CHARACTER.matcher(text).replaceAll("?");
  }

  /**
   * Returns the same JSON object with all control and invisible characters escaped. The object must
   * be in one line.
   */
  public static String escapedJson(String json) {
    return UNSAFE_CHARACTER.matcher(json).replaceAll(match -> escape(match.group()));
  }

  private static String escape(String character) {
    StringBuilder escapes = new StringBuilder();
    character.chars().forEach(codeUnit -> escapes.append("\\\\u%04x".formatted(codeUnit)));
    return escapes.toString();
  }

  /**
   * Returns the text with unsafe characters replaced. Overlong text is truncated with an ellipsis.
   */
  public static String of(String text) {
    return of(text, MAX_CHARACTERS);
  }

  static String of(String text, int maxCharacters) {
    if (text.length() <= maxCharacters) {
      return printable(text);
    }
    int end = maxCharacters - ELLIPSIS.length();
    boolean splitsPair = Character.isHighSurrogate(text.charAt(end - 1));
    return printable(text.substring(0, splitsPair ? end - 1 : end)) + ELLIPSIS;
  }
}
