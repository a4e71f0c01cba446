package io.sealift.runtime.telemetry;

import static io.sealift.runtime.telemetry.MetricDescription.Kind.GAUGE;
import static io.sealift.runtime.telemetry.MetricDescription.Kind.TIMER;

/**
 * The names of the metrics that describe targets (a job's copy in one region), such as their size
 * and copied bytes.
 */
public final class TargetMetricNames {
  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      tags = "region; position; image",
      meaning =
          "Size of a running target. Position 1 is the target that has been in its state the"
              + " longest in its region. Only the 200 oldest targets have metrics.")
  public static final String SIZE = "sealift.target.size";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      tags = "region; position; image",
      meaning = "Copied bytes of a running target.")
  public static final String DONE = "sealift.target.done";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      tags = "region; position; image",
      meaning = "Bytes of a running target that are encrypted and durable in its region.")
  public static final String SEALED = "sealift.target.sealed";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      tags = "region; position; image",
      meaning =
          "Bytes that the region has received for the finished segments of a running target. Less"
              + " than their size if the region had an older version, or if blocks were"
              + " compressed.")
  public static final String TRANSFERRED = "sealift.target.transferred";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags =
          "region; position; stage: queue, key-service, turn, limit, source, network, compare,"
              + " open, seal, write, sync",
      meaning =
          "Time that a running target has spent in the queue and in each stage of its segments, if"
              + " this coordinator has it in memory. sealift_stage_time_seconds_total explains the"
              + " stages.")
  public static final String STAGE = "sealift.target.stage";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes per second",
      tags = "region; position; image",
      meaning = "Speed of a running target. Absent while it is unknown.")
  public static final String SPEED = "sealift.target.speed";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes per second",
      tags = "region; position; image",
      meaning = "Rate limit of a running target. Absent without a limit.")
  public static final String LIMIT = "sealift.target.limit";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "region; position; image",
      meaning = "Estimated remaining time of a running target. Absent while it is unknown.")
  public static final String REMAINING = "sealift.target.remaining";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "region; position; image",
      meaning =
          "Time that a running copy has spent in its current state: preflight, creating or"
              + " committing.")
  public static final String RUNNING = "sealift.target.running";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "region; position; image",
      meaning = "Time without a change in the bytes or the state of a running copy.")
  public static final String STALLED = "sealift.target.stalled";

  @MetricDescription(
      kind = TIMER,
      tags = "region; outcome: available, create-failed, cancelled",
      meaning = "Time from the request for a target to its end.")
  public static final String DURATION = "sealift.target.duration";

  private TargetMetricNames() {}
}
