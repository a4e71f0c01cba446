package io.sealift.model;

/** Validates the syntax of ids, so that they are safe to use in paths and topic names. */
public final class IdFormat {
  /** A regular expression without groups for the id of an account, an agent or a region. */
  public static final String NAME = "[a-z0-9](?:[a-z0-9-]{0,38}[a-z0-9])?";

  private static final int MAX_RANDOM_PART_LENGTH = 32;
  private static final int MAX_NAME_LENGTH = 40;

  private IdFormat() {}

  static void requirePrefixed(String kind, String prefix, String value) {
    if (!value.startsWith(prefix) || !isRandomPart(value, prefix.length())) {
      throw new IllegalArgumentException(
          "%s must be '%s' followed by 1 to 32 lower-case letters or digits"
              .formatted(kind, prefix));
    }
  }

  // Checks with a loop, which is faster than a regular expression, because the journal contains
  // many millions of ids.
  private static boolean isRandomPart(String value, int start) {
    int length = value.length() - start;
    if (length < 1 || length > MAX_RANDOM_PART_LENGTH) {
      return false;
    }
    for (int i = start; i < value.length(); i++) {
      if (!isLetterOrDigit(value.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isLetterOrDigit(char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
  }

  private static boolean isName(String value) {
    int last = value.length() - 1;
    for (int i = 0; i <= last; i++) {
      boolean isInnerHyphen = value.charAt(i) == '-' && i > 0 && i < last;
      if (!isInnerHyphen && !isLetterOrDigit(value.charAt(i))) {
        return false;
      }
    }
    return last >= 0 && last < MAX_NAME_LENGTH;
  }

  static void requireName(String kind, String value) {
    if (!isName(value)) {
      throw new IllegalArgumentException(
          kind + " must be 1 to 40 lower-case letters, digits or inner hyphens");
    }
  }
}
