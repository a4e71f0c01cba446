package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.DirectiveMessage;
import java.time.Instant;
import java.util.Optional;

/**
 * The rate limits from a region's bandwidth calendars that were last sent to its agents.
 *
 * @param bytesPerSecond 0 if transfers are suspended, absent for no limit
 * @param agents how many agents share it
 * @param sendShare each agent's share of the send limit, in bytes per second: 0 for off, absent for
 *     no limit. At the head office, relayed copies get the same share
 */
@JsonTypeName("region-rate")
public record RegionRateLimit(
    RegionId region, Optional<Long> bytesPerSecond, int agents, Optional<Long> sendShare)
    implements Entity {
  public static final String KIND = "region-rate/";

  /**
   * How many segments may be copied concurrently even under a low rate limit, so that other copies
   * can use the bandwidth that a slow copy leaves idle.
   */
  private static final int MIN_CONCURRENT_SEGMENTS = 4;

  public static RegionRateLimit of(EntityLookup state, RegionId region) {
    return state
        .find(RegionRateLimit.class, KIND + region)
        .orElseGet(() -> new RegionRateLimit(region, Optional.empty(), 1, Optional.empty()));
  }

  /**
   * Returns the rate limit that the region's bandwidth calendar sets at {@code now}. The result
   * also says how many agents share the rate equally: all {@code agents}, but no more than the
   * number of segments that can be copied at once, because an idle agent would waste its share.
   *
   * @param isRelaying whether the coordinator relays copies over this region's uplink, and so needs
   *     a share of the send limit
   */
  public static RegionRateLimit at(
      EntityLookup state,
      RegionId region,
      int agents,
      boolean isRelaying,
      int dispatchedSegments,
      Instant now) {
    RegionSettings settings = RegionSettings.of(state, region);
    // All agents share the send limit, because a receiver may ask any of them.
    int senders = Math.max(1, agents) + (isRelaying ? 1 : 0);
    Optional<Long> sendShare = settings.sendRateAt(now).map(rate -> rate / senders);
    RegionRateLimit undividedLimit =
        new RegionRateLimit(region, settings.calendar().rateAt(now), 1, sendShare);
    int segments = Math.max(undividedLimit.maxConcurrentSegments(), dispatchedSegments);
    return undividedLimit.bytesPerSecond.isEmpty()
        ? undividedLimit
        : new RegionRateLimit(
            region,
            undividedLimit.bytesPerSecond,
            Math.max(1, Math.min(agents, segments)),
            sendShare);
  }

  public static DirectiveMessage directive(EntityLookup state, RegionId region) {
    RegionRateLimit rate = of(state, region);
    return new DirectiveMessage.RegionDirective(
        region,
        rate.bytesPerSecond.map(totalRate -> totalRate / rate.agents),
        RegionSettings.of(state, region).via(),
        rate.sendShare);
  }

  @Override
  public String key() {
    return KIND + region;
  }

  public boolean isOff() {
    return bytesPerSecond.equals(Optional.of(0L));
  }

  /**
   * Returns how many segments may run at once. Each segment must get at least {@link
   * RateLimit#LOWEST}, so that it finishes before its ticket expires.
   */
  public int maxConcurrentSegments() {
    return bytesPerSecond
        .map(rate ->
            (int)
                Math.min(
                    rate / RateLimit.LOWEST.bytesPerSecond(),
                    Math.max(MIN_CONCURRENT_SEGMENTS, new RateLimit(rate).maxConcurrentSegments())))
        .orElse(Integer.MAX_VALUE);
  }
}
