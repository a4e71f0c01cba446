package io.sealift.agent.rate;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.Time;
import java.util.Optional;

/**
 * Limits this agent to its share of the region's bandwidth. Downloads acquire their bytes before
 * sending a request, and keep requests small; otherwise each connection would fill its socket
 * buffer at full speed. Thread-safe.
 */
public final class RegionRateLimiter {
  /**
   * Payload bytes per byte of packet headers: Ethernet, IP and TCP add 66 bytes to every 1448 bytes
   * of payload.
   */
  private static final int BYTES_PER_HEADER_BYTE = 22;

  private static final int REQUESTS_PER_SECOND = 8;

  private final RateLimiter limiter;
  private volatile boolean isPaused;

  public RegionRateLimiter(Time time) {
    this.limiter = new RateLimiter(time, Optional.empty());
  }

  /** Sets the limit in bytes per second: 0 pauses all pulls, and empty means no limit. */
  public void setLimit(Optional<Long> rate) {
    isPaused = rate.equals(Optional.of(0L));
    if (!isPaused) {
      limiter.setLimit(rate);
    }
  }

  /** Returns the current limit, or {@link Long#MAX_VALUE} if there is none. */
  public long bytesPerSecond() {
    return limiter.bytesPerSecond();
  }

  public boolean isLimited() {
    return bytesPerSecond() != Long.MAX_VALUE;
  }

  /**
   * Returns how many bytes one download request should ask for: what the limit allows in an eighth
   * of a second. Callers exceed this if a single block is larger.
   */
  public long requestBytes() {
    return bytesPerSecond() / REQUESTS_PER_SECOND;
  }

  /**
   * Waits until these bytes may be requested. Returns whether it waited.
   *
   * @throws FailureException {@code PAUSED} while the region's bandwidth limit is 0
   */
  public boolean acquire(long bytes, StopSignal stop) throws FailureException {
    requireNotPaused();
    return limiter.acquire(
        wireBytes(bytes),
        () -> {
          requireNotPaused();
          stop.check();
        });
  }

  static long wireBytes(long bytes) {
    return bytes + bytes / BYTES_PER_HEADER_BYTE;
  }

  private void requireNotPaused() throws FailureException {
    if (isPaused) {
      throw new FailureException(FailureCode.PAUSED, "the region's bandwidth limit is off");
    }
  }
}
