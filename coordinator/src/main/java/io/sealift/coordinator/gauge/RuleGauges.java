package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.rules.KeptVersions;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.RuleScan;
import io.sealift.copy.RegionId;
import io.sealift.telemetry.MetricNames;
import java.time.Instant;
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
  private final ClusterView view;
  private final GaugeRows rows;

  /** For each family that a region lacks: when the oldest missing version was created. */
  private final RuleScan<Map<RegionId, Instant>> scan = new RuleScan<>();

  RuleGauges(ClusterView view, GaugeRows rows) {
    this.view = view;
    this.rows = rows;
  }

  void add(Instant now) {
    List<Map<RegionId, Instant>> missing =
        view.read(state -> scan.next(state, RuleGauges::missing));

    for (RegionId region : view.regions()) {
      List<Instant> since =
          missing.stream().flatMap(of -> Stream.ofNullable(of.get(region))).toList();
      Instant oldest = since.stream().min(Comparator.naturalOrder()).orElse(now);
      Tags tags = Tags.of("region", region.value());
      rows.count(MetricNames.REPLICATION_BEHIND, tags, since.size());
      rows.between(MetricNames.REPLICATION_LAG, tags, oldest, now);
    }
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
