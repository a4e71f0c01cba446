package io.sealift.coordinator.state;

import java.time.Duration;

/**
 * The maximum rate for all agents of a target together. At a low rate, only a few segments are
 * copied at once. With more, each segment would take so long that its ticket expires.
 */
public record RateLimit(long bytesPerSecond) {
  /** The lowest rate that users can set. */
  public static final RateLimit LOWEST = new RateLimit(64 << 10);

  private static final long ENOUGH_FOR_A_SEGMENT = 1 << 20;

  public int segmentsAtOnce() {
    return (int) Math.min(Integer.MAX_VALUE, Math.max(1, bytesPerSecond / ENOUGH_FOR_A_SEGMENT));
  }

  /**
   * Returns the rate for each agent. At a low rate, fewer agents share the limit, because not all
   * of them work on the target.
   */
  public long shareOf(int agents) {
    return bytesPerSecond / Math.max(1, Math.min(agents, segmentsAtOnce()));
  }

  /** Returns the longest time that transferring these bytes of one segment may take. */
  public Duration timeFor(long bytes) {
    return Duration.ofSeconds(1 + bytes / Math.min(bytesPerSecond, ENOUGH_FOR_A_SEGMENT));
  }
}
