package io.sealift.coordinator.state;

import io.sealift.model.RegionId;
import io.sealift.protocol.api.BandwidthCalendar;
import java.time.Instant;
import java.util.Optional;

/**
 * The send limit of the region from which a copy fetches. That region's agents enforce it, because
 * only they see which receivers leave their share unused.
 */
public record Uplink(RegionId source, BandwidthCalendar calendar) {

  /** Returns empty unless the target needs blocks from another region that has a send limit. */
  public static Optional<Uplink> of(EntityLookup state, TargetId id) {
    return state
        .target(id)
        .flatMap(target -> target.fetchesFrom(state))
        .flatMap(source -> between(state, source, id.region()));
  }

  /** Returns empty if the source has no send limit, or if the data stays inside one region. */
  public static Optional<Uplink> between(EntityLookup state, RegionId source, RegionId target) {
    return source.equals(target)
        ? Optional.empty()
        : RegionSettings.of(state, source).sendCalendar().map(limit -> new Uplink(source, limit));
  }

  /** Whether the source's agents were told to keep a limit. */
  public boolean isLimited(EntityLookup state) {
    return RegionRateLimit.of(state, source).sendShare().isPresent();
  }

  /** Whether the source's agents were told to send nothing. */
  public boolean isOff(EntityLookup state) {
    return RegionRateLimit.of(state, source).sendShare().equals(Optional.of(0L));
  }

  /** Returns a message for users if the calendar allows no transfers now. */
  public Optional<String> whyOff(Instant now) {
    return calendar.sendOffReason(source, now);
  }
}
