package io.sealift.coordinator.state;

import java.time.Duration;

/**
 * A target's bandwidth limit, shared by all agents that work on the target. A low limit also
 * reduces the number of concurrent segments, so that each segment finishes before its ticket
 * expires.
 */
public record RateLimit(long bytesPerSecond) {
  /** The lowest rate that users can set. */
  public static final RateLimit LOWEST = new RateLimit(64 << 10);

  private static final long TARGET_RATE_PER_SEGMENT = 1 << 20;

  public int maxConcurrentSegments() {
    return Math.clamp(bytesPerSecond / TARGET_RATE_PER_SEGMENT, 1, Integer.MAX_VALUE);
  }

  /**
   * Returns each agent's share of the limit, in bytes per second. If the limit allows fewer
   * concurrent segments than there are agents, it is divided by the number of segments, because the
   * other agents have nothing to copy.
   */
  public long shareOf(int agents) {
    return bytesPerSecond / Math.max(1, Math.min(agents, maxConcurrentSegments()));
  }

  /**
   * Returns an upper estimate of the time needed to transfer {@code bytes} bytes of a segment under
   * this limit.
   */
  public Duration timeFor(long bytes) {
    return Duration.ofSeconds(1 + bytes / Math.min(bytesPerSecond, TARGET_RATE_PER_SEGMENT));
  }
}
