package io.sealift.coordinator.state;

import io.sealift.model.RegionId;
import io.sealift.protocol.api.BandwidthCalendar;
import java.time.Instant;
import java.util.Optional;

/**
 * The settings of a region: its hub, its bandwidth calendars and its offline limit.
 *
 * @param via the hub from which it fetches all images
 * @param maxOfflineSeconds how long it serves its hosts without a coordinator; empty for no limit
 * @param sendCalendar how fast it may send to other regions; empty if it never has a limit
 */
public record RegionSettings(
    RegionId region,
    Optional<RegionId> via,
    BandwidthCalendar calendar,
    Optional<Long> maxOfflineSeconds,
    Optional<BandwidthCalendar> sendCalendar)
    implements Entity {
  public static final String KIND = "region-settings/";

  public static RegionSettings of(EntityLookup state, RegionId region) {
    return state
        .find(RegionSettings.class, KIND + region)
        .orElseGet(() ->
            new RegionSettings(
                region,
                Optional.empty(),
                BandwidthCalendar.UNLIMITED,
                Optional.empty(),
                Optional.empty()));
  }

  @Override
  public String key() {
    return KIND + region;
  }

  public RegionSettings withoutHub() {
    return new RegionSettings(region, Optional.empty(), calendar, maxOfflineSeconds, sendCalendar);
  }

  /** Returns the send limit at this time in bytes per second: 0 for off, empty for no limit. */
  public Optional<Long> sendRateAt(Instant time) {
    return sendCalendar.flatMap(limit -> limit.rateAt(time));
  }
}
