package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the values of one Prometheus scrape as rows of Micrometer {@link MultiGauge}s, so that
 * the set of time series can change between scrapes. Used by one thread at a time.
 */
final class MultiGaugeUpdater {
  private record Series(MultiGauge gauge, List<MultiGauge.Row<?>> rows) {}

  private final MeterRegistry registry;
  private final Map<String, Series> byName = new HashMap<>();

  MultiGaugeUpdater(MeterRegistry registry) {
    this.registry = registry;
  }

  /**
   * Replaces the values of all gauges. {@code fill} supplies the new ones by calling methods such
   * as {@link #count}; time series that it omits disappear.
   */
  void replace(Runnable fill) {
    byName.values().forEach(series -> series.rows().clear());
    fill.run();
    byName.values().forEach(series -> series.gauge().register(series.rows(), true));
  }

  void count(String name, Tags tags, long value) {
    add(name, null, tags, value);
  }

  void flag(String name, Tags tags, boolean value) {
    count(name, tags, value ? 1 : 0);
  }

  void bytes(String name, Tags tags, long value) {
    add(name, "bytes", tags, value);
  }

  void rate(String name, Tags tags, Number bytesPerSecond) {
    add(name, "bytes_per_second", tags, bytesPerSecond);
  }

  void seconds(String name, Tags tags, Number value) {
    add(name, "seconds", tags, value);
  }

  /** Adds the time between two instants in whole seconds, or 0 if it is negative. */
  void between(String name, Tags tags, Instant from, Instant to) {
    seconds(name, tags, Math.max(0, Duration.between(from, to).toSeconds()));
  }

  private void add(String name, @Nullable String unit, Tags tags, Number value) {
    byName
        .computeIfAbsent(
            name,
            any ->
                new Series(
                    MultiGauge.builder(name).baseUnit(unit).register(registry), new ArrayList<>()))
        .rows()
        .add(MultiGauge.Row.of(tags, value));
  }
}
