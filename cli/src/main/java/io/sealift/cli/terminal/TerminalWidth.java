package io.sealift.cli.terminal;

import io.sealift.runtime.privilege.Subprocesses;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The width of the terminal in columns. Java cannot read it, so {@code stty} does, at most once a
 * second because the user may resize the terminal at any time.
 */
public final class TerminalWidth implements IntSupplier {
  private static final int DEFAULT_COLUMNS = 80;
  private static final long CACHE_TTL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Pattern ROWS_AND_COLUMNS = Pattern.compile("[0-9]+ ([1-9][0-9]{0,4})");

  /** The main ranges of East Asian scripts and emoji that are wide by Unicode's annex 11. */
  private static final int[][] WIDE_RANGES = {
    {0x1100, 0x115F},
    {0x2E80, 0xA4CF},
    {0xAC00, 0xD7A3},
    {0xF900, 0xFAFF},
    {0xFF01, 0xFF60},
    {0x1F300, 0x1FAFF},
    {0x20000, 0x3FFFD}
  };

  private int columns;
  private long readAt;

  @Override
  public int getAsInt() {
    if (columns == 0 || System.nanoTime() - readAt > CACHE_TTL_NANOS) {
      columns = read();
      readAt = System.nanoTime();
    }
    return columns;
  }

  /** Returns the text, or its beginning with "…", in at most this number of columns. */
  public static String truncate(String text, int columns) {
    if (of(text) <= columns) {
      return text;
    }
    String prefix = text;
    while (!prefix.isEmpty() && of(prefix) >= columns) {
      prefix = prefix.substring(0, prefix.offsetByCodePoints(prefix.length(), -1));
    }
    return prefix + "…";
  }

  /** Returns the columns that a text takes on a terminal. */
  public static int of(String text) {
    int width = 0;
    for (int index = 0; index < text.length(); index = text.offsetByCodePoints(index, 1)) {
      width += of(text.codePointAt(index));
    }
    return width;
  }

  private static int of(int codePoint) {
    if (Character.getType(codePoint) == Character.NON_SPACING_MARK) {
      return 0;
    }
    for (int[] range : WIDE_RANGES) {
      if (codePoint >= range[0] && codePoint <= range[1]) {
        return 2;
      }
    }
    return 1;
  }

  private static int read() {
    try {
      ProcessBuilder stty =
          Subprocesses.systemTool(List.of("stty", "size")).redirectInput(new File("/dev/tty"));
      return parse(Subprocesses.run("stty", stty, Duration.ofSeconds(10)).text());
    } catch (IOException e) {
      return DEFAULT_COLUMNS; // There is no terminal, or no stty.
    }
  }

  /** Parses the output of {@code stty size}, and returns the number of columns. */
  static int parse(String size) {
    Matcher matcher = ROWS_AND_COLUMNS.matcher(size.strip());
    return matcher.matches() ? Integer.parseInt(matcher.group(1)) : DEFAULT_COLUMNS;
  }
}
