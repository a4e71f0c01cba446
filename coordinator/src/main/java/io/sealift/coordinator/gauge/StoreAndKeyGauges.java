package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.sealift.api.Open;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.RegionViews;
import io.sealift.copy.RegionId;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.telemetry.MetricNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Gauges of the stores and key protections of regions with running agents. Used by one thread at a
 * time.
 */
final class StoreAndKeyGauges {
  private final LiveAgents agents;
  private final MultiGauge stores;
  private final MultiGauge protections;
  private final MultiGauge unprotected;

  StoreAndKeyGauges(LiveAgents agents, MeterRegistry registry) {
    this.agents = agents;
    this.stores = MultiGauge.builder(MetricNames.STORE_PROBLEM).register(registry);
    this.protections = MultiGauge.builder(MetricNames.KEY_PROTECTION_PROBLEM).register(registry);
    this.unprotected = MultiGauge.builder(MetricNames.SNAPSHOTS_UNPROTECTED).register(registry);
  }

  void refresh(ClusterView view, Instant now) {
    List<Row<?>> storeRows = new ArrayList<>();
    List<Row<?>> protectionRows = new ArrayList<>();
    List<Row<?>> unprotectedRows = new ArrayList<>();
    for (RegionId region : view.regions()) {
      Tags tags = Tags.of("region", region.value());
      List<AgentRegistered> alive = agents.aliveIn(region, now);
      RegionViews.store(alive, false)
          .ifPresent(store -> storeRows.add(row(tags, store.kind(), store.problem())));
      view.read(state -> RegionViews.keyProtection(state, alive, account -> true))
          .ifPresent(
              keys -> {
                protectionRows.add(row(tags, keys.kind(), keys.problem()));
                unprotectedRows.add(Row.of(tags, keys.unprotectedSnapshots()));
              });
    }
    stores.register(storeRows, true);
    protections.register(protectionRows, true);
    unprotected.register(unprotectedRows, true);
  }

  private static Row<?> row(Tags tags, Open<?> kind, Optional<String> problem) {
    return Row.of(
        tags.and("kind", kind.text().toLowerCase(Locale.ROOT).replace('_', '-')),
        problem.isPresent() ? 1 : 0);
  }
}
