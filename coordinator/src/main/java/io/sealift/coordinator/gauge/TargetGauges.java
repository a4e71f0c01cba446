package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.protocol.CopyMode;
import io.sealift.protocol.StageTimes;
import io.sealift.telemetry.TargetMetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gauges of each running target, for at most 200 targets. An import waits for uploads from its
 * user, so it has no gauges for running and stalled time. Used by one thread at a time.
 */
final class TargetGauges {
  private static final int MAX_TARGETS = 200;

  private record Running(
      TargetCopy target,
      TargetProgress progress,
      long sealedBytes,
      long transferredBytes,
      Duration queued,
      StageTimes times,
      Optional<Long> limit) {}

  private record Seen(TargetState state, long bytesDone, Instant since) {}

  private final ProgressAggregator progress;
  private final Map<String, MultiGauge> gauges = new LinkedHashMap<>();
  private final MultiGauge stages;
  private final Map<TargetId, Seen> seen = new HashMap<>();

  TargetGauges(ProgressAggregator progress, MeterRegistry registry) {
    this.progress = progress;
    add(TargetMetricNames.SIZE, "bytes", registry);
    add(TargetMetricNames.DONE, "bytes", registry);
    add(TargetMetricNames.SEALED, "bytes", registry);
    add(TargetMetricNames.TRANSFERRED, "bytes", registry);
    add(TargetMetricNames.REMAINING, "seconds", registry);
    add(TargetMetricNames.RUNNING, "seconds", registry);
    add(TargetMetricNames.STALLED, "seconds", registry);
    add(TargetMetricNames.SPEED, "bytes_per_second", registry);
    add(TargetMetricNames.LIMIT, "bytes_per_second", registry);
    stages = MultiGauge.builder(TargetMetricNames.STAGE).baseUnit("seconds").register(registry);
  }

  private void add(String name, String unit, MeterRegistry registry) {
    gauges.put(name, MultiGauge.builder(name).baseUnit(unit).register(registry));
  }

  void refresh(ClusterView view, Instant now) {
    List<Running> running = view.read(state -> running(state, now));
    Map<TargetId, Seen> stillSeen = new HashMap<>();
    List<Map<String, Row<?>>> rows =
        running.stream().map(each -> rows(each, now, stillSeen)).toList();
    seen.clear();
    seen.putAll(stillSeen);
    gauges.forEach((name, gauge) -> gauge.register(rowsOf(name, rows), true));
    stages.register(running.stream().flatMap(TargetGauges::stageRows).toList(), true);
  }

  private static List<Row<?>> rowsOf(String name, List<Map<String, Row<?>>> rows) {
    List<Row<?>> ofName = new ArrayList<>();
    rows.forEach(each -> Optional.ofNullable(each.get(name)).ifPresent(ofName::add));
    return ofName;
  }

  private static Stream<Row<?>> stageRows(Running running) {
    Map<String, Long> stages = new LinkedHashMap<>(running.times().byStage());
    stages.put("queue", running.queued().toMillis());
    return stages.entrySet().stream()
        .map(
            stage ->
                Row.of(
                    tags(running.target()).and("stage", stage.getKey()),
                    stage.getValue() / 1000.0));
  }

  private static Tags tags(TargetCopy target) {
    return Tags.of("job_id", target.jobId().value(), "region", target.region().value());
  }

  private Map<String, Row<?>> rows(Running running, Instant now, Map<TargetId, Seen> stillSeen) {
    TargetCopy target = running.target();
    TargetProgress done = running.progress();
    Tags tags = tags(target);
    Map<String, Row<?>> rows = new HashMap<>();
    rows.put(TargetMetricNames.SIZE, Row.of(tags, done.bytesTotal()));
    rows.put(TargetMetricNames.DONE, Row.of(tags, done.bytesDone()));
    rows.put(TargetMetricNames.SEALED, Row.of(tags, running.sealedBytes()));
    rows.put(TargetMetricNames.TRANSFERRED, Row.of(tags, running.transferredBytes()));
    done.bytesPerSecond().ifPresent(v -> rows.put(TargetMetricNames.SPEED, Row.of(tags, v)));
    done.etaSeconds().ifPresent(v -> rows.put(TargetMetricNames.REMAINING, Row.of(tags, v)));
    running.limit().ifPresent(v -> rows.put(TargetMetricNames.LIMIT, Row.of(tags, v)));
    if (target.mode() != CopyMode.IMPORTED) {
      Seen last = lastChange(target, done.bytesDone(), now);
      stillSeen.put(target.id(), last);
      rows.put(TargetMetricNames.STALLED, Row.of(tags, seconds(last.since(), now)));
      rows.put(TargetMetricNames.RUNNING, Row.of(tags, seconds(target.state().since(), now)));
    }
    return rows;
  }

  // A target that is seen for the first time counts as just changed. Otherwise, the first scrape
  // after a restart or a long pause would raise a false alarm.
  private Seen lastChange(TargetCopy target, long bytesDone, Instant now) {
    Seen fresh = new Seen(target.state(), bytesDone, now);
    Seen known = seen.getOrDefault(target.id(), fresh);
    boolean same = known.state().equals(fresh.state()) && known.bytesDone() == bytesDone;
    return same ? known : fresh;
  }

  private static long seconds(Instant from, Instant to) {
    return Math.max(0, Duration.between(from, to).toSeconds());
  }

  private List<Running> running(ClusterState state, Instant now) {
    return state.work().openTargets().stream()
        .filter(target -> target.state().isRunning())
        .sorted(Comparator.comparing((TargetCopy target) -> target.state().since()))
        .limit(MAX_TARGETS)
        .map(
            target ->
                new Running(
                    target,
                    progress.of(state, target, now),
                    state.segments().plainBytes(target.snapshots()),
                    state.segments().transferredBytes(target.snapshots()),
                    TargetHistory.of(state, target.id()).queued(),
                    progress.trace(target.id()).times(),
                    state.job(target.jobId()).flatMap(CopyJob::maxBytesPerSecond)))
        .toList();
  }
}
