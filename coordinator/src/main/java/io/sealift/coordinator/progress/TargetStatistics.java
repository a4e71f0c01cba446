package io.sealift.coordinator.progress;

import io.sealift.protocol.message.StageTimes;
import java.util.List;

/**
 * Rates and times of a target's copy, as agents reported them. After a restart of the coordinator,
 * only the reports of the last hour are known.
 *
 * @param times total time of all segments, by stage
 */
public record TargetStatistics(StageTimes times, Rates rates) {
  public static final TargetStatistics NONE =
      new TargetStatistics(StageTimes.NONE, new Rates(0, 1, List.of()));

  /**
   * The number of bytes over time.
   *
   * @param since start of the first step, in seconds since 1970
   * @param stepSeconds length of each step
   * @param bytes plain bytes of each step
   */
  public record Rates(long since, long stepSeconds, List<Long> bytes) {
    public Rates {
      bytes = List.copyOf(bytes);
    }
  }
}
