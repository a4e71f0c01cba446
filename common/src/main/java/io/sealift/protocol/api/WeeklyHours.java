package io.sealift.protocol.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Hours that repeat every week, as {@code mon-fri 08:00-18:00} or {@code sat,sun}. If the end is
 * before the start, the period ends on the next day.
 *
 * @param days on which the hours start
 * @param from the start time, in minutes after midnight
 * @param minutes the duration in wall-clock minutes, 1 to 1440
 */
public record WeeklyHours(@JsonValue String text, Set<DayOfWeek> days, int from, int minutes) {
  private static final List<String> DAY_NAMES =
      List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");
  private static final int MINUTES_PER_DAY = 24 * 60;
  private static final String TIME_REGEX = "((?:[01]?\\d|2[0-3]):[0-5]\\d";
  private static final Pattern PATTERN =
      Pattern.compile("([a-z,-]{3,60})? ?(?:" + TIME_REGEX + ")-" + TIME_REGEX + "|24:00))?");

  /**
   * Parses days, hours, or both, such as {@code mon-fri 08:00-18:00}.
   *
   * @throws IllegalArgumentException for any other text
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static WeeklyHours parse(String input) {
    String text = input.strip().toLowerCase(Locale.ROOT);
    Matcher parts = PATTERN.matcher(text);
    if (text.isEmpty() || !parts.matches()) {
      throw malformed();
    }
    int from = parts.group(2) == null ? 0 : parseMinuteOfDay(parts.group(2));
    int until = parts.group(3) == null ? MINUTES_PER_DAY : parseMinuteOfDay(parts.group(3));
    if (from == until) {
      throw new IllegalArgumentException("must not start and end at the same time");
    }
    return new WeeklyHours(
        text,
        parseDays(Objects.requireNonNullElse(parts.group(1), "mon-sun")),
        from,
        until > from ? until - from : until - from + MINUTES_PER_DAY);
  }

  private static int parseMinuteOfDay(String time) {
    int colon = time.indexOf(':');
    return Integer.parseInt(time.substring(0, colon)) * 60
        + Integer.parseInt(time.substring(colon + 1));
  }

  private static Set<DayOfWeek> parseDays(String list) {
    Set<DayOfWeek> days = new HashSet<>();
    for (String range : list.split(",", -1)) {
      List<Integer> bounds = Stream.of(range.split("-", 2)).map(DAY_NAMES::indexOf).toList();
      if (bounds.contains(-1)) {
        throw malformed();
      }
      for (int offset = Math.floorMod(bounds.getLast() - bounds.getFirst(), DAY_NAMES.size());
          offset >= 0;
          offset--) {
        days.add(DayOfWeek.of(bounds.get(0) + 1).plus(offset));
      }
    }
    return Set.copyOf(days);
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        "must be days, hours or both, as mon-fri 08:00-18:00 or sat,sun");
  }

  public boolean contains(LocalDateTime time) {
    LocalDateTime shifted = time.minusMinutes(from);
    return days.contains(shifted.getDayOfWeek())
        && shifted.getHour() * 60 + shifted.getMinute() < minutes;
  }
}
