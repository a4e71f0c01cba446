package io.sealift.protocol.api;

import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.StageTimes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The history of each target of a job, in the order in which the request listed the targets. */
public record TimelineJson(CopyJobId jobId, List<TargetTimeline> targets) {

  /**
   * The history of one target.
   *
   * @param states all states of the target, the current one last
   * @param times how long its segments spent in each stage, as far as this coordinator remembers
   * @param rates absent if this coordinator does not remember them
   */
  public record TargetTimeline(
      RegionId region, List<Step> states, StageTimes times, Optional<Rates> rates) {}

  /** A state of a target, and the time at which the target entered it. */
  public record Step(TargetStateName state, Instant at, Optional<FailureCode> code) {}

  /**
   * A target's throughput over time: the plain bytes copied in each interval of {@code
   * stepSeconds}.
   *
   * @param since start of the first interval
   */
  public record Rates(Instant since, long stepSeconds, List<Long> bytes) {}
}
