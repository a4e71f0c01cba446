package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.sealift.api.KeyRingCondition;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.KeyRingBackup;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.RegionId;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.protocol.BackupCoverage;
import io.sealift.protocol.KeyDescription;
import io.sealift.protocol.KeyState;
import io.sealift.telemetry.MetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Gauges of the regions' agents, keys and holds. Used by one thread at a time. */
final class RegionGauges {
  private final LiveAgents agents;

  private final MultiGauge agentCounts;
  private final MultiGauge slots;
  private final MultiGauge keys;
  private final MultiGauge keyDeletion;
  private final MultiGauge keyRings;
  private final MultiGauge unsavedKeys;
  private final MultiGauge holds;

  RegionGauges(LiveAgents agents, MeterRegistry registry) {
    this.agents = agents;

    this.agentCounts = MultiGauge.builder(MetricNames.AGENTS).register(registry);
    this.slots = MultiGauge.builder(MetricNames.SLOTS).register(registry);
    this.keys = MultiGauge.builder(MetricNames.KEYS).register(registry);
    this.keyRings = MultiGauge.builder(MetricNames.KEY_RING_PROBLEM).register(registry);
    this.unsavedKeys = MultiGauge.builder(MetricNames.KEYS_UNSAVED).register(registry);
    this.holds = MultiGauge.builder(MetricNames.HOLDS).register(registry);
    this.keyDeletion =
        MultiGauge.builder(MetricNames.KEY_DELETION).baseUnit("seconds").register(registry);
  }

  /** Regions without agents have rows too, so that monitoring can detect them. */
  void refresh(Set<RegionId> regions, List<KeyDescription> described, Instant now) {
    List<Row<?>> agentRows = new ArrayList<>();
    List<Row<?>> slotRows = new ArrayList<>();
    List<Row<?>> keyRows = new ArrayList<>();
    List<Row<?>> deletionRows = new ArrayList<>();
    for (RegionId region : regions) {
      Tags tags = Tags.of("region", region.value());
      List<AgentRegistered> alive = agents.aliveIn(region, now);
      long known = agents.all().stream().filter(agent -> agent.region().equals(region)).count();
      int free = alive.stream().mapToInt(AgentRegistered::freeSlots).sum();
      int all = alive.stream().mapToInt(AgentRegistered::slots).sum();
      agentRows.add(Row.of(tags.and("state", "alive"), alive.size()));
      agentRows.add(Row.of(tags.and("state", "silent"), known - alive.size()));
      slotRows.add(Row.of(tags.and("state", "free"), free));
      slotRows.add(Row.of(tags.and("state", "busy"), all - free));
      List<KeyDescription> ofRegion =
          described.stream().filter(key -> key.region().equals(region)).toList();
      for (KeyState state : KeyState.values()) {
        long count = ofRegion.stream().filter(key -> key.state() == state).count();
        String name = state.name().toLowerCase(Locale.ROOT).replace('_', '-');
        keyRows.add(Row.of(tags.and("state", name), count));
      }
      ofRegion.stream()
          .filter(key -> key.state() == KeyState.PENDING_DELETION)
          .flatMap(key -> key.deletionAt().stream())
          .min(Instant::compareTo)
          .map(at -> Math.max(0, Duration.between(now, at).toSeconds()))
          .ifPresent(seconds -> deletionRows.add(Row.of(tags, seconds)));
    }
    agentCounts.register(agentRows, true);
    slots.register(slotRows, true);
    keys.register(keyRows, true);
    keyDeletion.register(deletionRows, true);
  }

  void refreshHolds(ClusterView view) {
    List<Row<?>> rows = new ArrayList<>();
    for (RegionId region : view.regions()) {
      long count = view.read(state -> state.counts().holds(region));
      rows.add(Row.of(Tags.of("region", region.value()), count));
    }
    holds.register(rows, true);
  }

  void refreshKeyRings(ClusterView view) {
    List<Row<?>> rows = new ArrayList<>();
    List<Row<?>> unsaved = new ArrayList<>();
    for (RegionId region : view.regions()) {
      int keyCount =
          view.read(
              state -> KeyRingBackup.of(state, region).map(BackupCoverage::unsavedKeys).orElse(0));
      unsaved.add(Row.of(Tags.of("region", region.value()), keyCount));
      KeyRingCondition condition = view.read(state -> KeyRingRecord.of(state, region).condition());
      for (KeyRingCondition problem :
          List.of(KeyRingCondition.OUTDATED, KeyRingCondition.MISSING)) {
        rows.add(
            Row.of(
                Tags.of(
                    "region", region.value(), "problem", problem.name().toLowerCase(Locale.ROOT)),
                condition == problem ? 1 : 0));
      }
    }
    keyRings.register(rows, true);
    unsavedKeys.register(unsaved, true);
  }

  static List<KeyDescription> keys(ClusterState state) {
    return state.all(RegionKey.class, RegionKey.KIND).stream()
        .filter(key -> !key.isDestroyed())
        .map(RegionKey::description)
        .toList();
  }
}
