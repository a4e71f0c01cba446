package io.sealift.runtime.config;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A number of bytes. In text, it has a unit that is a power of 1024: {@code 64MiB}. */
public record ByteSize(long bytes) implements Comparable<ByteSize> {
  private static final Pattern PATTERN = Pattern.compile("(\\d{1,15})(B|KiB|MiB|GiB|TiB)");

  public ByteSize {
    if (bytes < 0) {
      throw new IllegalArgumentException("size must not be negative: " + bytes);
    }
  }

  /**
   * Reads a whole number with the unit B, KiB, MiB, GiB or TiB.
   *
   * @throws IllegalArgumentException if the text has another form, or the size is too large
   */
  public static ByteSize parse(String text) {
    Matcher matcher = PATTERN.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "must be a whole number with a unit B, KiB, MiB, GiB or TiB");
    }
    long unit =
        switch (matcher.group(2)) {
          case "KiB" -> 1L << 10;
          case "MiB" -> 1L << 20;
          case "GiB" -> 1L << 30;
          case "TiB" -> 1L << 40;
          default -> 1L;
        };
    try {
      return new ByteSize(Math.multiplyExact(Long.parseLong(matcher.group(1)), unit));
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException("is too large", e);
    }
  }

  @Override
  public int compareTo(ByteSize other) {
    return Long.compare(bytes, other.bytes);
  }

  /** Returns a text for people, such as {@code 1.5 GiB}. */
  public static String formatRounded(long byteCount) {
    String[] units = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};
    double value = byteCount;
    int unit = 0;
    while (value >= 1024 && unit < units.length - 1) {
      value /= 1024;
      unit++;
    }
    return unit == 0 ? byteCount + " B" : String.format(Locale.ROOT, "%.1f %s", value, units[unit]);
  }

  /**
   * Formats the size in the largest unit that divides it exactly, such as {@code 1536MiB}. {@link
   * #parse} can read the result.
   */
  @Override
  public String toString() {
    String[] units = {"B", "KiB", "MiB", "GiB", "TiB"};
    long value = bytes;
    int unit = 0;
    while (unit < units.length - 1 && value != 0 && value % 1024 == 0) {
      value /= 1024;
      unit++;
    }
    return value + units[unit];
  }
}
