package io.sealift.coordinator.policy.catalog;

import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.RateLimit;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.RegionChange;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks the names and the settings of regions. Refuses with {@link RefusedException}. */
public final class RegionSettingsValidator {
  private static final String NONE = "none";
  private static final int MAX_WINDOWS = 50;
  private static final long MIN_OFFLINE_SECONDS = 60;
  private static final long MAX_OFFLINE_SECONDS = Duration.ofDays(366).toSeconds();

  private RegionSettingsValidator() {}

  /**
   * Refuses the region names "all" and "none", which {@code --to} and {@code --via} reserve.
   *
   * @throws RefusedException with {@code INVALID}
   */
  public static void requireUnreservedName(RegionId region) {
    if (Set.of("all", NONE).contains(region.value())) {
      throw RefusedException.invalid(
          "region", "'%s' has a meaning in commands; choose another name".formatted(region));
    }
  }

  /**
   * Returns the region's settings after the change.
   *
   * @throws RefusedException with {@code UNKNOWN_REGION} for an unknown hub, or {@code INVALID} for
   *     a bad calendar or offline limit
   */
  public static RegionSettings applyChange(
      ClusterState state, RegionId region, RegionChange change) {
    RegionSettings current = RegionSettings.of(state, region);
    Optional<RegionId> via =
        change.via().isEmpty()
            ? current.via()
            : change
                .via()
                .filter(name -> !name.equals(NONE))
                .map(name -> RequestFieldValidator.region("via", name, state.regions()));
    BandwidthCalendar calendar = calendar(current.calendar(), change);
    return new RegionSettings(
        region,
        via,
        calendar,
        maxOfflineSeconds(current, change),
        sendCalendar(
            current.sendCalendar().orElse(BandwidthCalendar.UNLIMITED), change, calendar.zone()));
  }

  private static Optional<Long> maxOfflineSeconds(RegionSettings current, RegionChange change) {
    Optional<Long> limit =
        change.maxOfflineSeconds().or(current::maxOfflineSeconds).filter(seconds -> seconds != 0);
    if (limit.isPresent()
        && (limit.get() < MIN_OFFLINE_SECONDS || limit.get() > MAX_OFFLINE_SECONDS)) {
      throw RefusedException.invalid(
          "maxOfflineSeconds", "must be 60 seconds to 366 days, or 0 for no limit");
    }
    return limit;
  }

  private static BandwidthCalendar calendar(BandwidthCalendar current, RegionChange change) {
    if (change.zone().filter(zone -> !ZoneId.getAvailableZoneIds().contains(zone)).isPresent()) {
      throw RefusedException.invalid("zone", "must be a time zone, as Europe/Berlin or UTC");
    }
    return new BandwidthCalendar(
        resolveRate(
            "maxBytesPerSecond",
            change.maxBytesPerSecond(),
            "unlimited",
            change.unlimited(),
            current),
        requireValidWindows("windows", change.windows().orElse(current.windows())),
        change.zone().orElse(current.zone()));
  }

  private static Optional<BandwidthCalendar> sendCalendar(
      BandwidthCalendar current, RegionChange change, String zone) {
    Optional<Long> rate =
        resolveRate(
            "maxSendBytesPerSecond",
            change.maxSendBytesPerSecond(),
            "sendUnlimited",
            change.sendUnlimited(),
            current);
    List<BandwidthCalendar.RateWindow> windows =
        requireValidWindows("sendWindows", change.sendWindows().orElse(current.windows()));
    return rate.isEmpty() && windows.isEmpty()
        ? Optional.empty()
        : Optional.of(new BandwidthCalendar(rate, windows, zone));
  }

  private static Optional<Long> resolveRate(
      String field,
      Optional<Long> rate,
      String unlimitedField,
      boolean unlimited,
      BandwidthCalendar current) {
    if (unlimited && rate.isPresent()) {
      throw RefusedException.invalid(field, "must not be given with " + unlimitedField);
    }
    rate.ifPresent(bytesPerSecond -> requireRate(field, bytesPerSecond));
    return unlimited ? Optional.empty() : rate.or(current::maxBytesPerSecond);
  }

  private static List<BandwidthCalendar.RateWindow> requireValidWindows(
      String field, List<BandwidthCalendar.RateWindow> windows) {
    if (windows.size() > MAX_WINDOWS) {
      throw RefusedException.invalid(field, "must be at most " + MAX_WINDOWS);
    }
    windows.forEach(window -> requireRate(field, window.bytesPerSecond()));
    return windows;
  }

  private static void requireRate(String field, long rate) {
    if (rate != 0 && rate < RateLimit.LOWEST.bytesPerSecond()) {
      throw RefusedException.invalid(field, "a rate must be off, or at least 64 KiB per second");
    }
  }
}
