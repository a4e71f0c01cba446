package io.sealift.client.report;

/** Quotes arguments for a POSIX shell, for printed commands and generated scripts. */
public final class ShellQuoting {
  private ShellQuoting() {}

  /** Quotes a word, if needed, so that a shell reads it as one word. */
  public static String quoted(String word) {
    return word.matches("[\\p{Alnum}_@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
