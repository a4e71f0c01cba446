package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneOffsetTransition;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How fast a region may receive from other regions, or send to them. Rates are bytes per second,
 * and 0 pauses transfers.
 *
 * @param maxBytesPerSecond the rate limit outside all time windows; absent for no limit
 * @param windows the hours with other rates; if windows overlap, the lowest rate counts
 * @param zone the time zone of the windows, as {@code Europe/Berlin}
 */
public record BandwidthCalendar(
    Optional<Long> maxBytesPerSecond, List<RateWindow> windows, String zone) {
  public static final BandwidthCalendar UNLIMITED =
      new BandwidthCalendar(Optional.empty(), List.of(), "UTC");

  /**
   * How far ahead to search for a change of the rate. It is more than one week, because a change to
   * daylight saving time can skip a window once.
   */
  private static final Duration SEARCH_HORIZON = Duration.ofDays(15);

  /** The rate for some hours of each week. */
  public record RateWindow(WeeklyHours hours, long bytesPerSecond) {}

  public BandwidthCalendar {
    windows = List.copyOf(windows);
  }

  /** Returns the rate limit at this time in bytes per second, or empty for no limit. */
  public Optional<Long> rateAt(Instant time) {
    if (windows.isEmpty()) {
      return maxBytesPerSecond;
    }
    LocalDateTime local = LocalDateTime.ofInstant(time, ZoneId.of(zone));
    return windows.stream()
        .filter(window -> window.hours().contains(local))
        .map(RateWindow::bytesPerSecond)
        .min(Comparator.naturalOrder())
        .or(() -> maxBytesPerSecond);
  }

  public boolean isOffAt(Instant time) {
    return rateAt(time).equals(Optional.of(0L));
  }

  /** Returns when the rate changes next. Empty if it never does. */
  public Optional<Instant> nextChange(Instant now) {
    ZoneId zoneId = ZoneId.of(zone);
    LocalDate today = LocalDate.ofInstant(now, zoneId);
    // When the clocks go back, a window can start or end twice. When they go forward, a start or
    // end in the skipped hour takes effect at the jump.
    Stream<Instant> boundaries =
        today
            .minusDays(1)
            .datesUntil(today.plusDays(SEARCH_HORIZON.toDays()))
            .flatMap(day ->
                windows.stream()
                    .map(RateWindow::hours)
                    .flatMap(hours -> Stream.of(hours.from(), hours.from() + hours.minutes()))
                    .map(day.atStartOfDay()::plusMinutes))
            .flatMap(boundary ->
                zoneId.getRules().getValidOffsets(boundary).stream().map(boundary::toInstant));
    return Stream.concat(
            boundaries,
            Stream.ofNullable(zoneId.getRules().nextTransition(now))
                .map(ZoneOffsetTransition::getInstant))
        .filter(now::isBefore)
        .sorted()
        .filter(boundary -> !rateAt(boundary).equals(rateAt(now)))
        .findFirst();
  }

  /** Returns a message for users if this calendar for receiving allows no transfers now. */
  public Optional<String> receiveOffReason(RegionId region, Instant now) {
    return offUntil(now, "its bandwidth limit is changed")
        .map(end -> "region %s receives nothing until %s".formatted(region, end));
  }

  /** Returns a message for users if this calendar for sending allows no transfers now. */
  public Optional<String> sendOffReason(RegionId region, Instant now) {
    return offUntil(now, "its send limit is changed")
        .map(end -> "region %s sends nothing until %s".formatted(region, end));
  }

  private Optional<String> offUntil(Instant now, String fallbackText) {
    if (!isOffAt(now)) {
      return Optional.empty();
    }
    DateTimeFormatter format =
        DateTimeFormatter.ofPattern("EEE HH:mm VV", Locale.ENGLISH).withZone(ZoneId.of(zone));
    return Optional.of(nextChange(now).map(format::format).orElse(fallbackText));
  }
}
