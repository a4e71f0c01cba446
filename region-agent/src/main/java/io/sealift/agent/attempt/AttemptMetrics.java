package io.sealift.agent.attempt;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.Time;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.SiteMetricNames;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counters and timers of attempts. Safe for use by many threads. */
public final class AttemptMetrics {
  private final MeterRegistry meters;
  private final Map<StageTimer.Stage, Counter> stageCounters =
      new EnumMap<>(StageTimer.Stage.class);

  public AttemptMetrics(MeterRegistry meters) {
    this.meters = meters;
    for (FailureCode code : FailureCode.values()) {
      failures(code).increment(0);
    }
    readRequests().increment(0);
    // Register each counter at zero, or monitoring would miss its first increase.
    List.of("copied", "sealed", "linked", "zero", "uploaded", "downloaded", "verified")
        .forEach(this::bytes);
    List.of("sealed", "failed").forEach(this::segments);
    List.of("running", "finished").forEach(this::duplicates);
    for (Class<?> kind : TaskMessage.class.getPermittedSubclasses()) {
      List.of("done", "failed").forEach(outcome -> durations(StrictJson.nameOf(kind), outcome));
    }
    for (StageTimer.Stage stage : StageTimer.Stage.values()) {
      Counter.Builder builder = Counter.builder(MetricNames.STAGE_TIME).baseUnit("seconds");
      stageCounters.put(stage, builder.tag("stage", stage.tag()).register(meters));
    }
  }

  public StageTimer startTimer(Time time) {
    return new StageTimer(time, stageCounters);
  }

  public Timer durations(String kind, String outcome) {
    return meters.timer(MetricNames.ATTEMPT_DURATION, "kind", kind, "outcome", outcome);
  }

  /**
   * Returns the byte counter for one kind of processing (the metric's {@code path} tag), for
   * example {@code copied} or {@code uploaded}.
   */
  public Counter bytes(String path) {
    return meters.counter(MetricNames.BYTES, "path", path);
  }

  /** Counts repeated tasks that cost no work, by the state of their first attempt. */
  public Counter duplicates(String firstAttemptState) {
    return meters.counter(SiteMetricNames.DUPLICATE_TASKS, "first", firstAttemptState);
  }

  public Counter readRequests() {
    return meters.counter(MetricNames.READ_REQUESTS);
  }

  public Counter segments(String outcome) {
    return meters.counter(MetricNames.SEGMENTS, "outcome", outcome);
  }

  public void recordImported(SegmentReceipt receipt, SnapshotGeometry geometry) {
    segments("sealed").increment();
    recordWritten("sealed", receipt, geometry);
  }

  /**
   * Counts a finished segment in the metric of processed bytes. All-zero blocks are counted
   * separately, under the tag value {@code zero}.
   *
   * @param path the tag value for the other blocks, which says how they arrived, such as {@code
   *     copied}
   */
  public void recordWritten(String path, SegmentReceipt receipt, SnapshotGeometry geometry) {
    bytes(path).increment((double) receipt.plainBytes());
    bytes("zero")
        .increment((double) (geometry.segmentLength(receipt.segment()) - receipt.plainBytes()));
  }

  public Counter failures(FailureCode code) {
    return meters.counter(MetricNames.ATTEMPT_FAILURES, "code", code.name());
  }
}
