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
 * its region and with its image's version, and not with the job's id, which would create new time
 * series for each retry. An import waits for uploads from its user, so it has no gauges for running
 * and stalled time. Used by one thread at a time.
 */
final class TargetGauges {
  private static final int MAX_TARGETS = 200;

  private record LastProgress(TargetState state, long bytesDone, Instant since) {}

  private final ProgressAggregator progress;
  private final ClusterStateReplica replica;
  private final MultiGaugeUpdater gauges;
  private final Map<TargetId, LastProgress> lastProgress = new HashMap<>();

  TargetGauges(ClusterStateReplica replica, ProgressAggregator progress, MultiGaugeUpdater gauges) {
    this.replica = replica;
    this.progress = progress;
    this.gauges = gauges;
  }

  void add(Instant now) {
    replica.visit(state -> add(state, now));
  }

  private void add(ClusterState state, Instant now) {
    List<TargetCopy> running =
        state.openWork().openTargets().stream()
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
    lastProgress.keySet().retainAll(running.stream().map(TargetCopy::id).toList());
  }

  private void add(ClusterState state, TargetCopy target, int position, Instant now) {
    Tags tags =
        Tags.of("position", Integer.toString(position), "region", target.region().value())
            .and(
                "image",
                target.image(state).map(image -> image.version().toString()).orElse("snapshot"));
    TargetProgress targetProgress = progress.of(state, target, now);
    SegmentIndex segments = state.segments();
    gauges.bytes(TargetMetricNames.SIZE, tags, targetProgress.bytesTotal());
    gauges.bytes(TargetMetricNames.DONE, tags, targetProgress.bytesDone());
    gauges.bytes(TargetMetricNames.SEALED, tags, segments.plainBytes(target.snapshots()));
    gauges.bytes(
        TargetMetricNames.TRANSFERRED, tags, segments.transferredBytes(target.snapshots()));
    targetProgress
        .bytesPerSecond()
        .ifPresent(speed -> gauges.rate(TargetMetricNames.SPEED, tags, speed));
    targetProgress
        .etaSeconds()
        .ifPresent(seconds -> gauges.seconds(TargetMetricNames.REMAINING, tags, seconds));
    state
        .job(target.jobId())
        .flatMap(CopyJob::maxBytesPerSecond)
        .ifPresent(limit -> gauges.rate(TargetMetricNames.LIMIT, tags, limit));
    Map<String, Long> stages = new HashMap<>(progress.statistics(target.id()).times().byStage());
    stages.put("queue", TargetHistory.of(state, target.id()).queuedTime().toMillis());
    stages.forEach((stage, millis) ->
        gauges.seconds(TargetMetricNames.STAGE, tags.and("stage", stage), millis / 1000.0));
    if (!target.imported()) {
      LastProgress last = lastChange(target, targetProgress.bytesDone(), now);
      lastProgress.put(target.id(), last);
      gauges.between(TargetMetricNames.STALLED, tags, last.since(), now);
      gauges.between(TargetMetricNames.RUNNING, tags, target.state().since(), now);
    }
  }

  // Returns when the target's state or byte count last changed. For a target not seen before, that
  // is now, or the first scrape after a restart or long pause would report a false stall.
  private LastProgress lastChange(TargetCopy target, long bytesDone, Instant now) {
    LastProgress current = new LastProgress(target.state(), bytesDone, now);
    LastProgress previous = lastProgress.getOrDefault(target.id(), current);
    boolean isUnchanged =
        previous.state().equals(current.state()) && previous.bytesDone() == bytesDone;
    return isUnchanged ? previous : current;
  }
}
