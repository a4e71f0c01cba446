package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.sealift.api.JobState;
import io.sealift.api.TargetStateName;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.RegionId;
import io.sealift.telemetry.MetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Gauges of jobs, targets, queues, agents and keys. They are updated for each scrape. */
public final class ClusterGauges {
  private record Counts(
      Map<JobState, Long> jobs,
      Map<RegionId, Map<String, Long>> targets,
      Map<RegionId, Instant> oldestWaiting) {}

  private final ClusterView view;
  private final RegionGauges regionGauges;
  private final HealthGauges healthGauges;
  private final RuleGauges ruleGauges;
  private final LinkGauges linkGauges;
  private final StoreAndKeyGauges storeAndKeyGauges;
  private final UsageGauges usageGauges;
  private final AccessKeyGauges accessKeyGauges;
  private final TargetGauges targetGauges;
  private final MultiGauge targets;
  private final MultiGauge jobs;
  private final MultiGauge queueDepth;
  private final MultiGauge queueAge;

  /** Registers the gauges. They are empty until the first {@link #refresh}. */
  public ClusterGauges(
      ClusterView view, LiveAgents agents, ProgressAggregator progress, MeterRegistry registry) {

    this.view = view;
    this.regionGauges = new RegionGauges(agents, registry);
    this.healthGauges = new HealthGauges(registry);
    this.ruleGauges = new RuleGauges(registry);
    this.linkGauges = new LinkGauges(agents, registry);
    this.storeAndKeyGauges = new StoreAndKeyGauges(agents, registry);
    this.usageGauges = new UsageGauges(registry);
    this.accessKeyGauges = new AccessKeyGauges(registry);
    this.targetGauges = new TargetGauges(progress, registry);
    this.targets = MultiGauge.builder(MetricNames.TARGETS).register(registry);
    this.jobs = MultiGauge.builder(MetricNames.JOBS).register(registry);
    this.queueDepth = MultiGauge.builder(MetricNames.QUEUE_DEPTH).register(registry);
    this.queueAge =
        MultiGauge.builder(MetricNames.QUEUE_AGE).baseUnit("seconds").register(registry);
  }

  public synchronized void refresh(Instant now) {
    Counts counts = view.read(ClusterGauges::count);
    List<Row<?>> jobRows = new ArrayList<>();
    counts
        .jobs()
        .forEach((state, count) -> jobRows.add(Row.of(Tags.of("state", state.name()), count)));
    jobs.register(jobRows, true);
    List<Row<?>> targetRows = new ArrayList<>();
    List<Row<?>> depthRows = new ArrayList<>();
    List<Row<?>> ageRows = new ArrayList<>();
    counts
        .targets()
        .forEach(
            (region, states) -> {
              Tags tags = Tags.of("region", region.value());
              states.forEach(
                  (state, count) -> targetRows.add(Row.of(tags.and("state", state), count)));
              depthRows.add(Row.of(tags, states.getOrDefault("WAITING", 0L)));
              Instant oldest = counts.oldestWaiting().getOrDefault(region, now);
              ageRows.add(Row.of(tags, Math.max(0, Duration.between(oldest, now).toSeconds())));
            });
    targets.register(targetRows, true);
    queueDepth.register(depthRows, true);
    queueAge.register(ageRows, true);
    regionGauges.refresh(view.regions(), view.read(RegionGauges::keys), now);
    healthGauges.refresh(view, now);
    ruleGauges.refresh(view, now);
    linkGauges.refresh(view, now);
    storeAndKeyGauges.refresh(view, now);
    usageGauges.refresh(view);
    accessKeyGauges.refresh(view, now);
    regionGauges.refreshKeyRings(view);
    regionGauges.refreshHolds(view);
    targetGauges.refresh(view, now);
  }

  private static Counts count(ClusterState state) {
    Counts counts = new Counts(Map.copyOf(state.counts().jobs()), new TreeMap<>(), new TreeMap<>());
    state
        .counts()
        .targets()
        .forEach(
            (region, types) -> {
              Map<String, Long> names = new TreeMap<>();
              types.forEach((type, count) -> names.put(TargetStateName.of(type).name(), count));
              counts.targets().put(region, names);
            });
    for (TargetCopy target : state.work().openTargets()) {
      if (target.state() instanceof TargetState.Waiting waiting) {
        counts
            .oldestWaiting()
            .merge(target.region(), waiting.since(), (a, b) -> a.isBefore(b) ? a : b);
      }
    }
    return counts;
  }
}
