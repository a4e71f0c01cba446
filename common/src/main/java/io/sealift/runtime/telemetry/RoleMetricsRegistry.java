package io.sealift.runtime.telemetry;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/** The metrics of one role in one process. Safe for use by many threads. */
public final class RoleMetricsRegistry implements AutoCloseable {
  /**
   * The bucket boundaries of all histograms. There are only a few, because each bucket adds a time
   * series.
   */
  public static final List<Duration> BUCKETS =
      LongStream.of(1, 5, 25, 100, 500, 1_000, 2_500, 10_000, 60_000, 300_000, 1_800_000, 7_200_000)
          .mapToObj(Duration::ofMillis)
          .toList();

  private static final String PREFIX = "sealift.";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
  private volatile Tags commonTags = Tags.empty();

  public RoleMetricsRegistry() {
    registry.config().meterFilter(new OwnMeters());
    new JvmMemoryMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    gcMetrics.bindTo(registry);
  }

  /** Adds a tag to all of the product's metrics that are registered from now on. */
  public void addCommonTag(String name, String value) {
    commonTags = commonTags.and(name, value);
  }

  public PrometheusMeterRegistry registry() {
    return registry;
  }

  /** All metrics in Prometheus' text format 0.0.4. */
  public String scrape() {
    return registry.scrape();
  }

  @Override
  public void close() {
    gcMetrics.close();
    registry.close();
  }

  /**
   * Adds the common tags to Sealift's own metrics, and the histogram buckets to its timers. Leaves
   * the metrics of libraries unchanged.
   */
  private final class OwnMeters implements MeterFilter {
    @Override
    public Meter.Id map(Meter.Id id) {
      return id.getName().startsWith(PREFIX) ? id.withTags(commonTags) : id;
    }

    @Override
    public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
      if (id.getType() != Meter.Type.TIMER || !id.getName().startsWith(PREFIX)) {
        return config;
      }
      return DistributionStatisticConfig.builder()
          .serviceLevelObjectives(BUCKETS.stream().mapToDouble(Duration::toNanos).toArray())
          .build()
          .merge(config);
    }
  }
}
