package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.rules.KeptVersions;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyId;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.RegionId;
import io.sealift.telemetry.MetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gauges of the regions that lack a version that a rule wants there. A refresh looks at a limited
 * number of versions, and the next one continues after them. Used by one thread at a time.
 */
final class RuleGauges {
  /** About the most versions that one refresh looks at. */
  static final int AT_ONCE = 1_000;

  private final MultiGauge behind;
  private final MultiGauge lag;

  /** For each family that a region lacks: when the oldest missing version was created. */
  private final Map<FamilyId, Map<RegionId, Instant>> missing = new HashMap<>();

  private Optional<FamilyId> last = Optional.empty();

  RuleGauges(MeterRegistry registry) {

    this.behind = MultiGauge.builder(MetricNames.REPLICATION_BEHIND).register(registry);
    this.lag =
        MultiGauge.builder(MetricNames.REPLICATION_LAG).baseUnit("seconds").register(registry);
  }

  void refresh(ClusterView view, Instant now) {
    view.visit(this::lookAtNext);
    List<Row<?>> counts = new ArrayList<>();
    List<Row<?>> ages = new ArrayList<>();
    for (RegionId region : view.regions()) {
      List<Instant> since =
          missing.values().stream().flatMap(of -> Stream.ofNullable(of.get(region))).toList();
      Instant oldest = since.stream().min(Comparator.naturalOrder()).orElse(now);
      Tags tags = Tags.of("region", region.value());
      counts.add(Row.of(tags, since.size()));
      ages.add(Row.of(tags, Math.max(0, Duration.between(oldest, now).toSeconds())));
    }
    behind.register(counts, true);
    lag.register(ages, true);
  }

  private void lookAtNext(ClusterState state) {
    NavigableSet<FamilyId> all = state.families().withRules();
    missing.keySet().retainAll(all);
    int versions = 0;
    for (int i = 0; i < all.size() && versions < AT_ONCE; i++) {
      FamilyId id = last.map(all::higher).orElseGet(all::first);
      last = Optional.of(id);
      versions += 1 + lookAt(new FamilyVersions(state, id));
    }
  }

  /** Returns the number of the family's versions. */
  private int lookAt(FamilyVersions family) {
    ReplicationRule rule = family.rule().orElseThrow();
    KeptVersions kept = KeptVersions.of(family, rule);
    List<RegionId> covered = rule.regions(family.state().regions());
    Map<RegionId, Instant> oldest = new HashMap<>();
    for (VersionId version : kept.wanted()) {
      for (RegionId region : family.lacking(version, covered)) {
        family
            .images(version)
            .forEach(
                image -> oldest.merge(region, image.createdAt(), (a, b) -> a.isBefore(b) ? a : b));
      }
    }
    if (oldest.isEmpty()) {
      missing.remove(family.id());
    } else {
      missing.put(family.id(), oldest);
    }
    return kept.wanted().size() + kept.expired().size();
  }
}
