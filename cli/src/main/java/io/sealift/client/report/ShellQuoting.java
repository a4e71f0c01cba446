package io.sealift.client.report;

/** Words of printed command lines. */
public final class ShellQuoting {
  private ShellQuoting() {}

  /** Quotes a word, if needed, so that a shell reads it as one word. */
  public static String quoted(String word) {
    return word.matches("[\\p{Alnum}_@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
