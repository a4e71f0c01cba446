package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.attempt.TransferMemoryBudget;
import io.sealift.agent.rate.RegionRateLimiter;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.StopSignal;

/**
 * Applies both the job's and the region's rate limit to one segment download. Confined to one
 * thread.
 */
final class PullRateLimiter {
  private final AttemptContext context;
  private final RegionRateLimiter regionLimiter;
  private final StageTimer timer;
  private final StopSignal stop;

  /** The bytes that have not arrived yet, but are already charged to the region's limit. */
  private long prepaidBytes;

  PullRateLimiter(AttemptContext context, RegionId source, StageTimer timer, StopSignal stop) {
    this.context = context;
    this.regionLimiter = context.regionLimit(source);
    this.timer = timer;
    this.stop = stop;
  }

  RegionRateLimiter regionLimiter() {
    return regionLimiter;
  }

  /** Returns the lower of the job's and the region's rate limit. */
  long bytesPerSecond() {
    return Math.min(context.rateLimiter().bytesPerSecond(), regionLimiter.bytesPerSecond());
  }

  /** Waits until the rate limits allow a request for about this many bytes. */
  void acquireForRequest(long bytes) throws FailureException {
    prepaidBytes =
        regionLimiter.isLimited()
            ? Math.min(
                bytes, Math.max(regionLimiter.requestBytes(), TransferMemoryBudget.BLOCK_BYTES))
            : 0;
    recordWait(context.rateLimiter().acquire(0, stop));
    recordWait(regionLimiter.acquire(prepaidBytes, stop));
  }

  /** Waits until the rate limits allow reading this many bytes of a response. */
  void acquireForRead(long bytes) throws FailureException {
    recordWait(context.rateLimiter().acquire(bytes, stop));
    if (bytes > prepaidBytes) {
      recordWait(regionLimiter.acquire(bytes - prepaidBytes, stop));
    }
    prepaidBytes = Math.max(0, prepaidBytes - bytes);
  }

  /**
   * If this thread was throttled, records the time since the timer's last lap as spent on the rate
   * limit. Recording it always would wrongly count other threads' work as throttling.
   */
  private void recordWait(boolean hasWaited) {
    if (hasWaited) {
      timer.lap(StageTimer.Stage.LIMIT);
    }
  }
}
