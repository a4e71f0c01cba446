package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.RegionId;
import io.sealift.telemetry.MetricNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Gauges of the regions' links and calendars. Used by one thread at a time. */
final class LinkGauges {
  private final LiveAgents agents;
  private final MultiGauge closed;
  private final MultiGauge limits;

  LinkGauges(LiveAgents agents, MeterRegistry registry) {
    this.agents = agents;
    this.closed = MultiGauge.builder(MetricNames.LINKS_CLOSED).register(registry);
    this.limits =
        MultiGauge.builder(MetricNames.REGION_LIMIT)
            .baseUnit("bytes_per_second")
            .register(registry);
  }

  void refresh(ClusterView view, Instant now) {
    List<MultiGauge.Row<?>> closedRows = new ArrayList<>();
    List<MultiGauge.Row<?>> limitRows = new ArrayList<>();
    Set<RegionId> regions = view.regions();
    for (RegionId region : regions) {
      Tags tags = Tags.of("region", region.value());
      closedRows.add(
          MultiGauge.Row.of(
              tags,
              regions.stream()
                  .filter(source -> agents.links().whyClosed(source, region, now).isPresent())
                  .count()));
      limitRows.add(
          MultiGauge.Row.of(
              tags,
              view.read(state -> RegionSettings.of(state, region))
                  .calendar()
                  .rateAt(now)
                  .map(Long::doubleValue)
                  .orElse(Double.POSITIVE_INFINITY)));
    }
    closed.register(closedRows, true);
    limits.register(limitRows, true);
  }
}
