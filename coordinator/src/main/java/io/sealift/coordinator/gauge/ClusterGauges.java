package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.sealift.api.Problem;
import io.sealift.api.TargetStateName;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.HeldFamily;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.RegionId;
import io.sealift.telemetry.MetricNames;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The gauges that are computed from the cluster's state for each scrape. */
public final class ClusterGauges {
  private final ClusterView view;
  private final MeterRegistry registry;
  private final GaugeRows rows;
  private final RegionGauges regions;
  private final AccountGauges accounts;
  private final RuleGauges rules;
  private final TargetGauges targets;

  /** The gauges are empty until the first {@link #refresh}. */
  public ClusterGauges(
      ClusterView view, LiveAgents agents, ProgressAggregator progress, MeterRegistry registry) {
    this.view = view;
    this.registry = registry;
    this.rows = new GaugeRows(registry);
    this.regions = new RegionGauges(view, agents, rows);
    this.accounts = new AccountGauges(view, rows);
    this.rules = new RuleGauges(view, rows);
    this.targets = new TargetGauges(view, progress, rows);
  }

  public synchronized void refresh(Instant now, List<Problem> problems) {
    rows.replace(() -> add(now, problems));
  }

  private void add(Instant now, List<Problem> problems) {
    view.visit(state -> addJobs(state, now));
    view.visit(this::addRestore);
    addProblems(problems);
    for (RegionId region : view.regions()) {
      // The engine counts. Without a zero before it, monitoring would miss the first increase.
      registry.counter(MetricNames.DAMAGE_FOUND, "region", region.value());
      regions.add(region, now);
    }
    accounts.add(now);
    rules.add(now);
    targets.add(now);
  }

  private void addJobs(ClusterState state, Instant now) {
    state
        .counts()
        .jobs()
        .forEach(
            (each, count) -> rows.count(MetricNames.JOBS, Tags.of("state", each.name()), count));
    Map<RegionId, Instant> oldest = new HashMap<>();
    for (TargetCopy target : state.work().openTargets()) {
      if (target.state() instanceof TargetState.Waiting waiting) {
        oldest.merge(target.region(), waiting.since(), (a, b) -> a.isBefore(b) ? a : b);
      }
    }
    for (var counts : state.counts().targets().entrySet()) {
      Tags tags = Tags.of("region", counts.getKey().value());
      Map<Class<?>, Long> byState = counts.getValue();
      byState.forEach(
          (type, count) ->
              rows.count(
                  MetricNames.TARGETS, tags.and("state", TargetStateName.of(type).name()), count));
      rows.count(
          MetricNames.QUEUE_DEPTH, tags, byState.getOrDefault(TargetState.Waiting.class, 0L));
      rows.between(MetricNames.QUEUE_AGE, tags, oldest.getOrDefault(counts.getKey(), now), now);
    }
  }

  private void addRestore(ClusterState state) {
    long held = state.regions().stream().filter(region -> Restore.holds(state, region)).count();
    boolean unconfirmed = HeldFamily.waitingSince(state).isPresent();
    rows.count(MetricNames.RESTORE_PENDING, Tags.of("step", "comparison"), held);
    rows.flag(MetricNames.RESTORE_PENDING, Tags.of("step", "confirmation"), unconfirmed);
  }

  /** A code without problems has a zero, so that an alert can end. */
  private void addProblems(List<Problem> problems) {
    for (ProblemCode code : ProblemCode.values()) {
      for (Problem.Severity severity : Problem.Severity.values()) {
        long count =
            problems.stream()
                .filter(one -> one.code().equals(code.name()) && one.severity().is(severity))
                .count();
        Tags tags = Tags.of("code", code.name(), "severity", severity.name());
        rows.count(MetricNames.PROBLEMS, tags, count);
      }
    }
  }
}
