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
  private final RegionRateLimiter region;
  private final StageTimer timer;
  private final StopSignal stop;

  /** The bytes that have not arrived yet, but are already charged to the region's limit. */
  private long paid;

  PullRateLimiter(AttemptContext context, RegionId source, StageTimer timer, StopSignal stop) {
    this.context = context;
    this.region = context.regionLimit(source);
    this.timer = timer;
    this.stop = stop;
  }

  RegionRateLimiter region() {
    return region;
  }

  /** Returns the lower of the job's and the region's rate limit. */
  long bytesPerSecond() {
    return Math.min(context.rateLimiter().bytesPerSecond(), region.bytesPerSecond());
  }

  /** Waits until the rate limits allow a request for about this many bytes. */
  void request(long bytes) throws FailureException {
    paid =
        region.isLimited()
            ? Math.min(bytes, Math.max(region.requestBytes(), TransferMemoryBudget.BLOCK_BYTES))
            : 0;
    book(context.rateLimiter().acquire(0, stop));
    book(region.acquire(paid, stop));
  }

  /** Waits until the rate limits allow reading this many bytes of a response. */
  void read(long bytes) throws FailureException {
    book(context.rateLimiter().acquire(bytes, stop));
    if (bytes > paid) {
      book(region.acquire(bytes - paid, stop));
    }
    paid = Math.max(0, paid - bytes);
  }

  /**
   * If this thread was throttled, records the time since the timer's last lap as spent on the rate
   * limit. Recording it always would wrongly count other threads' work as throttling.
   */
  private void book(boolean hasWaited) {
    if (hasWaited) {
      timer.lap(StageTimer.Stage.LIMIT);
    }
  }
}
