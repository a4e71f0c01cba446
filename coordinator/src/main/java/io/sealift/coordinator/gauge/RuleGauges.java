package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.rules.KeptVersions;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.RuleScan;
import io.sealift.copy.RegionId;
import io.sealift.telemetry.MetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gauges of the regions that lack a version that a rule wants there. Used by one thread at a time.
 */
final class RuleGauges {
  private final MultiGauge behind;
  private final MultiGauge lag;

  /** For each family that a region lacks: when the oldest missing version was created. */
  private final RuleScan<Map<RegionId, Instant>> scan = new RuleScan<>();

  RuleGauges(MeterRegistry registry) {

    this.behind = MultiGauge.builder(MetricNames.REPLICATION_BEHIND).register(registry);
    this.lag =
        MultiGauge.builder(MetricNames.REPLICATION_LAG).baseUnit("seconds").register(registry);
  }

  void refresh(ClusterView view, Instant now) {
    List<Map<RegionId, Instant>> missing =
        view.read(state -> scan.next(state, RuleGauges::missing));
    List<Row<?>> counts = new ArrayList<>();
    List<Row<?>> ages = new ArrayList<>();
    for (RegionId region : view.regions()) {
      List<Instant> since =
          missing.stream().flatMap(of -> Stream.ofNullable(of.get(region))).toList();
      Instant oldest = since.stream().min(Comparator.naturalOrder()).orElse(now);
      Tags tags = Tags.of("region", region.value());
      counts.add(Row.of(tags, since.size()));
      ages.add(Row.of(tags, Math.max(0, Duration.between(oldest, now).toSeconds())));
    }
    behind.register(counts, true);
    lag.register(ages, true);
  }

  private static Optional<Map<RegionId, Instant>> missing(
      FamilyVersions family, KeptVersions kept) {
    List<RegionId> covered = family.rule().orElseThrow().regions(family.state().regions());
    Map<RegionId, Instant> oldest = new HashMap<>();
    for (VersionId version : kept.wanted()) {
      for (RegionId region : family.lacking(version, covered)) {
        family
            .images(version)
            .forEach(
                image -> oldest.merge(region, image.createdAt(), (a, b) -> a.isBefore(b) ? a : b));
      }
    }
    return oldest.isEmpty() ? Optional.empty() : Optional.of(oldest);
  }
}
