package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.SegmentIndex;
import io.sealift.model.RegionId;
import io.sealift.runtime.telemetry.TargetMetricNames;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gauges of each running target, for at most 200 targets. A target is tagged with its position in
 * its region, because a tag with the job's id would create new time series for each copy. An import
 * waits for uploads from its user, so it has no gauges for running and stalled time. Used by one
 * thread at a time.
 */
final class TargetGauges {
  private static final int MAX_TARGETS = 200;

  private record LastProgress(TargetState state, long bytesDone, Instant since) {}

  private final ProgressAggregator progress;
  private final ClusterStateReplica view;
  private final MultiGaugeUpdater rows;
  private final Map<TargetId, LastProgress> seen = new HashMap<>();

  TargetGauges(ClusterStateReplica view, ProgressAggregator progress, MultiGaugeUpdater rows) {
    this.view = view;
    this.progress = progress;
    this.rows = rows;
  }

  void add(Instant now) {
    view.visit(state -> add(state, now));
  }

  private void add(ClusterState state, Instant now) {
    List<TargetCopy> running =
        state.work().openTargets().stream()
            .filter(target -> target.state().isRunning())
            .sorted(
                Comparator.comparing((TargetCopy target) -> target.state().since())
                    .thenComparing(TargetCopy::jobId))
            .limit(MAX_TARGETS)
            .toList();
    Map<RegionId, Integer> positions = new HashMap<>();
    for (TargetCopy target : running) {
      add(state, target, positions.merge(target.region(), 1, Integer::sum), now);
    }
    seen.keySet().retainAll(running.stream().map(TargetCopy::id).toList());
  }

  private void add(ClusterState state, TargetCopy target, int position, Instant now) {
    Tags tags = Tags.of("position", Integer.toString(position), "region", target.region().value());
    TargetProgress done = progress.of(state, target, now);
    SegmentIndex segments = state.segments();
    rows.bytes(TargetMetricNames.SIZE, tags, done.bytesTotal());
    rows.bytes(TargetMetricNames.DONE, tags, done.bytesDone());
    rows.bytes(TargetMetricNames.SEALED, tags, segments.plainBytes(target.snapshots()));
    rows.bytes(TargetMetricNames.TRANSFERRED, tags, segments.transferredBytes(target.snapshots()));
    done.bytesPerSecond().ifPresent(speed -> rows.rate(TargetMetricNames.SPEED, tags, speed));
    done.etaSeconds().ifPresent(left -> rows.seconds(TargetMetricNames.REMAINING, tags, left));
    state
        .job(target.jobId())
        .flatMap(CopyJob::maxBytesPerSecond)
        .ifPresent(limit -> rows.rate(TargetMetricNames.LIMIT, tags, limit));
    Map<String, Long> stages = new HashMap<>(progress.trace(target.id()).times().byStage());
    stages.put("queue", TargetHistory.of(state, target.id()).queued().toMillis());
    stages.forEach(
        (stage, millis) ->
            rows.seconds(TargetMetricNames.STAGE, tags.and("stage", stage), millis / 1000.0));
    if (!target.imported()) {
      LastProgress last = lastChange(target, done.bytesDone(), now);
      seen.put(target.id(), last);
      rows.between(TargetMetricNames.STALLED, tags, last.since(), now);
      rows.between(TargetMetricNames.RUNNING, tags, target.state().since(), now);
    }
  }

  // Returns when the target's state or byte count last changed. For a target not seen before, that
  // is now, or the first scrape after a restart or long pause would report a false stall.
  private LastProgress lastChange(TargetCopy target, long bytesDone, Instant now) {
    LastProgress fresh = new LastProgress(target.state(), bytesDone, now);
    LastProgress known = seen.getOrDefault(target.id(), fresh);
    boolean same = known.state().equals(fresh.state()) && known.bytesDone() == bytesDone;
    return same ? known : fresh;
  }
}
