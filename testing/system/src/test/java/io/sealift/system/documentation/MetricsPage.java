package io.sealift.system.documentation;

import static java.util.stream.Collectors.joining;

import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import io.sealift.runtime.telemetry.ApiMetricNames;
import io.sealift.runtime.telemetry.MetricDescription;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.runtime.telemetry.SiteMetricNames;
import io.sealift.runtime.telemetry.TargetMetricNames;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the reference page of all metrics from their descriptions. */
public final class MetricsPage {
  private static final PrometheusNamingConvention PROMETHEUS = new PrometheusNamingConvention();

  private MetricsPage() {}

  public static String write() {
    List<String> lines = new ArrayList<>();
    lines.add("# Metrics");
    lines.add("");
    lines.add("<!-- Generated from io.sealift.runtime.telemetry; do not edit. -->");
    lines.add("");
    lines.add(
        "Coordinators and agents serve these metrics and those of the JVM at `/metrics`, in"
            + " Prometheus' text format.");
    lines.add("Metrics that do not apply are absent. All metrics of agents have a tag `region`.");
    lines.add("");
    lines.add(
        "A histogram has three series: `_bucket` with the tag `le`, `_count` and `_sum`. All"
            + " histograms have the same bounds:");
    lines.add(
        RoleMetricsRegistry.BUCKETS.stream().map(MetricsPage::bound).collect(joining(", ")) + ".");
    lines.add("");
    lines.add("| metric | kind | unit | tags | meaning |");
    lines.add("|---|---|---|---|---|");
    for (Field field :
        Stream.of(
                MetricNames.class,
                SiteMetricNames.class,
                TargetMetricNames.class,
                ApiMetricNames.class)
            .flatMap(names -> Arrays.stream(names.getDeclaredFields()))
            .toList()) {
      if (field.getType() == String.class) {
        lines.add(row(field));
      }
    }
    return String.join("\n", lines) + "\n";
  }

  private static String row(Field field) {
    @Nullable MetricDescription metric = field.getAnnotation(MetricDescription.class);
    if (metric == null) {
      throw new IllegalStateException("metric without a description: " + field.getName());
    }
    return "| `%s` | %s | %s | %s | %s |"
        .formatted(
            prometheusName(value(field), metric),
            metric.kind() == MetricDescription.Kind.TIMER
                ? "histogram"
                : metric.kind().name().toLowerCase(Locale.ROOT),
            metric.kind() == MetricDescription.Kind.TIMER ? "seconds" : metric.unit(),
            String.join(
                "; ", Arrays.stream(metric.tags().split("; ")).map(MetricsPage::tag).toList()),
            metric.meaning());
  }

  private static String bound(Duration bound) {
    return bound.toMillis() % 1000 == 0 ? bound.toSeconds() + " s" : bound.toMillis() + " ms";
  }

  private static String tag(String tag) {
    int colon = tag.indexOf(':');
    return tag.isEmpty()
        ? ""
        : colon < 0 ? "`" + tag + "`" : "`" + tag.substring(0, colon) + "`" + tag.substring(colon);
  }

  private static String prometheusName(String name, MetricDescription metric) {
    Meter.Type type =
        switch (metric.kind()) {
          case COUNTER -> Meter.Type.COUNTER;
          case GAUGE -> Meter.Type.GAUGE;
          case TIMER -> Meter.Type.TIMER;
        };
    @Nullable String unit = metric.unit().isEmpty() ? null : metric.unit().replace(' ', '_');
    // The registry adds the suffix of counters when it is scraped.
    return PROMETHEUS.name(name, type, unit)
        + (metric.kind() == MetricDescription.Kind.COUNTER ? "_total" : "");
  }

  private static String value(Field field) {
    try {
      return String.valueOf(field.get(null));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("metric that is not public: " + field.getName(), e);
    }
  }
}
