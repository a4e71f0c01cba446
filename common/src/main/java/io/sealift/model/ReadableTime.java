package io.sealift.model;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Formats times for messages that people read. JSON and logs have the exact instant. */
public final class ReadableTime {
  private ReadableTime() {}

  /**
   * Formats a time as {@code 2027-01-01 08:50 UTC}. Use it for text that will be stored or shown on
   * another machine.
   */
  public static String utc(Instant time) {
    return format("yyyy-MM-dd HH:mm 'UTC'", time, ZoneOffset.UTC);
  }

  /**
   * Formats a time as {@code 2027-01-01 08:50:30 UTC}, for events that may be less than a minute
   * apart, such as backups.
   */
  public static String withSeconds(Instant time) {
    return format("yyyy-MM-dd HH:mm:ss 'UTC'", time, ZoneOffset.UTC);
  }

  /**
   * Formats a time as {@code 1 Jan 08:50 UTC}, for chat notifications. The year is omitted, because
   * a chat shows the date of each message.
   */
  public static String withoutYear(Instant time) {
    return format("d MMM HH:mm 'UTC'", time, ZoneOffset.UTC);
  }

  /** Returns {@code 08:50}, {@code tomorrow 08:50} or a date, in the time zone of this machine. */
  public static String local(Instant time, Instant now) {
    return local(time, now, ZoneId.systemDefault());
  }

  static String local(Instant time, Instant now, ZoneId zone) {
    if (!hasDate(time)) {
      return time.toString();
    }
    ZonedDateTime local = time.atZone(zone);
    long days = ChronoUnit.DAYS.between(now.atZone(zone).toLocalDate(), local.toLocalDate());
    String dayPattern =
        Map.of(-1L, "'yesterday' ", 0L, "", 1L, "'tomorrow' ").getOrDefault(days, "yyyy-MM-dd ");
    return format(dayPattern + "HH:mm", time, zone);
  }

  private static String format(String pattern, Instant time, ZoneId zone) {
    return hasDate(time)
        ? DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH).format(time.atZone(zone))
        : time.toString();
  }

  /**
   * Whether the instant can be formatted as a date. The range of {@code Instant} is a year wider
   * than that of dates, and a site can report any instant.
   */
  private static boolean hasDate(Instant time) {
    return time.isAfter(LocalDateTime.MIN.toInstant(ZoneOffset.MIN))
        && time.isBefore(LocalDateTime.MAX.toInstant(ZoneOffset.MAX));
  }

  /**
   * Returns this machine's time zone, as {@code Europe/Berlin}. Empty for UTC and other fixed
   * offsets, because servers have them wherever they are.
   */
  public static Optional<String> machineZone() {
    return Optional.of(ZoneId.systemDefault())
        .filter(zone -> !zone.getRules().isFixedOffset())
        .map(ZoneId::getId);
  }
}
