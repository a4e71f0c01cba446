package io.sealift.client.report;

import io.sealift.runtime.config.ByteSize;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/** Formats sizes, rates and durations in human-readable form. */
public final class QuantityFormat {
  private static final long[] SECONDS_PER_UNIT = {86_400, 3_600, 60, 1};
  private static final String[] UNIT_NAMES = {"d", "h", "min", "s"};

  private QuantityFormat() {}

  /** Formats a byte count, such as {@code 1.5 GiB}. */
  public static String bytes(long count) {
    return ByteSize.formatRounded(count);
  }

  /** Formats a transfer rate, such as {@code 350.0 MiB/s}. */
  public static String rate(long bytes, Duration elapsed) {
    return perSecond((long) (bytes / Math.max(elapsed.toNanos() / 1e9, 1e-3)));
  }

  public static String perSecond(long bytes) {
    return bytes(bytes) + "/s";
  }

  /** Formats bytes per second also in bits, as links are sold: {@code 2.0 MiB/s (16.8 Mbit/s)}. */
  public static String linkRate(long bytes) {
    return String.format(Locale.ROOT, "%s (%.1f Mbit/s)", perSecond(bytes), bytes * 8.0 / 1e6);
  }

  /**
   * Formats a transferred amount with its rate, such as {@code 1.5 GiB at 350.0 MiB/s}, or {@code 0
   * B}.
   */
  public static String bytesAtRate(long bytes, Duration elapsed) {
    return bytes == 0 ? bytes(0) : bytes(bytes) + " at " + rate(bytes, elapsed);
  }

  /** Formats the sent share of a total, such as {@code 5.0 MiB of 100.0 MiB sent, 95 % saved}. */
  public static String sent(long sentBytes, long totalBytes) {
    // Cap at the total, because encryption adds a few bytes to each sent block.
    long sent = Math.min(sentBytes, totalBytes);
    long savedPercent = 100 * (totalBytes - sent) / Math.max(1, totalBytes);
    return "%s of %s sent%s"
        .formatted(
            bytes(sent),
            bytes(totalBytes),
            savedPercent == 0 ? "" : ", " + savedPercent + " % saved");
  }

  /** Formats a duration, such as {@code 50 s}, {@code 3 min 20 s} or {@code 1 h 5 min}. */
  public static String duration(long seconds) {
    int unit = largestUnit(seconds);
    long remainder = unit + 1 < SECONDS_PER_UNIT.length ? seconds % SECONDS_PER_UNIT[unit] : 0;
    long nextUnitCount = remainder == 0 ? 0 : remainder / SECONDS_PER_UNIT[unit + 1];
    return inUnit(seconds, unit) + (nextUnitCount == 0 ? "" : " " + inUnit(remainder, unit + 1));
  }

  /**
   * Formats a time relative to now, such as {@code 3 min ago}, or {@code in 29 d} for a time in the
   * future.
   */
  public static String age(Instant time, Instant now) {
    long seconds = Duration.between(time, now).toSeconds();
    String length = inUnit(Math.abs(seconds), largestUnit(Math.abs(seconds)));
    return seconds < 0 ? "in " + length : length + " ago";
  }

  private static int largestUnit(long seconds) {
    int unit = 0;
    while (unit < SECONDS_PER_UNIT.length - 1 && seconds < SECONDS_PER_UNIT[unit]) {
      unit++;
    }
    return unit;
  }

  private static String inUnit(long seconds, int unit) {
    return seconds / SECONDS_PER_UNIT[unit] + " " + UNIT_NAMES[unit];
  }
}
