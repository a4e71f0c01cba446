package io.sealift.coordinator.state;

import io.sealift.model.RegionId;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The bytes that a region has received from other regions, for copies that have ended. The monthly
 * totals are stored in the journal, so that they survive restarts, the archiving of jobs and
 * Prometheus' retention limit.
 *
 * @param bytesByMonth by calendar month in UTC, as {@code 2027-01}
 */
public record RegionTraffic(RegionId region, Map<String, Long> bytesByMonth) implements Entity {
  public static final String KIND = "region-traffic/";

  /**
   * The number of monthly totals to keep. Only two months are shown, but extra room is needed so
   * that entries with a wrong date cannot evict them.
   */
  private static final int RETAINED_MONTHS = 6;

  /** Caps a month's total, so that the numbers that a site reports cannot overflow it. */
  private static final long MAX_BYTES = 1L << 60;

  public RegionTraffic {
    bytesByMonth = Collections.unmodifiableMap(new TreeMap<>(bytesByMonth));
  }

  public static RegionTraffic of(EntityLookup state, RegionId region) {
    return state
        .find(RegionTraffic.class, KIND + region)
        .orElseGet(() -> new RegionTraffic(region, Map.of()));
  }

  public static YearMonth monthOf(Instant time) {
    return YearMonth.from(time.atOffset(ZoneOffset.UTC));
  }

  @Override
  public String key() {
    return KIND + region;
  }

  public long bytesIn(YearMonth month) {
    return bytesByMonth.getOrDefault(month.toString(), 0L);
  }

  public RegionTraffic plus(long bytes, Instant now) {
    YearMonth month = monthOf(now);
    NavigableMap<String, Long> months = new TreeMap<>(bytesByMonth);
    if (months.size() >= RETAINED_MONTHS && !months.containsKey(month.toString())) {
      months.pollFirstEntry();
    }
    months.put(month.toString(), Math.min(MAX_BYTES, bytesIn(month) + bytes));
    return new RegionTraffic(region, months);
  }
}
