package io.sealift.coordinator.tunnel;

import com.github.benmanes.caffeine.cache.Ticker;

/**
 * Limits the rate of small WebSocket frames. Each costs as much CPU time as a full one, so a few
 * MB/s of them would occupy the event loop of all tunnels. Thread-safe.
 */
final class FrameRateLimiter {
  private static final int SMALL_FRAME_BYTES = 1_000;
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final long nanosPerFrame;
  private final Ticker ticker;
  private long paidUntilNanos;

  /** Creates a limiter that allows the frames of one second as a burst. */
  FrameRateLimiter(int framesPerSecond, Ticker ticker) {
    this.nanosPerFrame = NANOS_PER_SECOND / framesPerSecond;
    this.ticker = ticker;
    this.paidUntilNanos = ticker.read();
  }

  /** Counts a frame, and returns for how many nanoseconds its connection must pause. */
  synchronized long charge(int frameBytes) {
    long now = ticker.read();
    paidUntilNanos =
        now
            + Math.max(0, paidUntilNanos - now)
            + (frameBytes < SMALL_FRAME_BYTES ? nanosPerFrame : 0);
    return Math.max(0, paidUntilNanos - now - NANOS_PER_SECOND);
  }
}
