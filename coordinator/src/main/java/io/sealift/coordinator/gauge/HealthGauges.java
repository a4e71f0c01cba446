package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.HeldFamily;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.RegionId;
import io.sealift.telemetry.MetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.ToLongFunction;

/** Gauges of damage, scrubs and restores. Used by one thread at a time. */
final class HealthGauges {

  private final MeterRegistry registry;
  private final MultiGauge damaged;
  private final MultiGauge late;
  private final MultiGauge restore;

  HealthGauges(MeterRegistry registry) {

    this.damaged = MultiGauge.builder(MetricNames.SNAPSHOTS_DAMAGED).register(registry);
    this.late = MultiGauge.builder(MetricNames.SCRUB_LATE).baseUnit("seconds").register(registry);
    this.restore = MultiGauge.builder(MetricNames.RESTORE_PENDING).register(registry);
    this.registry = registry;
  }

  void refresh(ClusterView view, Instant now) {
    // The engine counts. Without a zero before it, monitoring would miss the first increase.
    view.regions()
        .forEach(region -> registry.counter(MetricNames.DAMAGE_FOUND, "region", region.value()));
    restore.register(view.read(this::restoreSteps), true);
    damaged.register(
        view.read(state -> rows(state, region -> state.health().damaged(region).size())), true);
    late.register(view.read(state -> rows(state, region -> secondsLate(state, region, now))), true);
  }

  private List<Row<?>> restoreSteps(ClusterState state) {
    long held = state.regions().stream().filter(region -> Restore.holds(state, region)).count();
    return List.of(
        Row.of(Tags.of("step", "comparison"), held),
        Row.of(
            Tags.of("step", "confirmation"), HeldFamily.waitingSince(state).isPresent() ? 1 : 0));
  }

  private static List<Row<?>> rows(ClusterState state, ToLongFunction<RegionId> value) {
    return state.regions().stream()
        .<Row<?>>map(region -> Row.of(Tags.of("region", region.value()), value.applyAsLong(region)))
        .toList();
  }

  private static long secondsLate(ClusterState state, RegionId region, Instant now) {
    Scrub scrub = Scrub.of(state, region);
    return scrub
        .dueAt(state)
        .map(due -> Math.max(0, Duration.between(due, now).toSeconds() - scrub.everySeconds()))
        .orElse(0L);
  }
}
