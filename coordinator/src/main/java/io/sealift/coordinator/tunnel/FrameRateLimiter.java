package io.sealift.coordinator.tunnel;

import com.github.benmanes.caffeine.cache.Ticker;

/**
 * Limits the rate of small WebSocket frames. Each costs as much CPU time as a full one, so a few
 * MB/s of them would occupy the event loop of all tunnels. Thread-safe.
 */
final class FrameRateLimiter {
  private static final int SMALL_BYTES = 1_000;
  private static final long SECOND_NANOS = 1_000_000_000;

  private final long nanosPerFrame;
  private final Ticker time;
  private long paidUntilNanos;

  /** Creates a limiter that allows the frames of one second as a burst. */
  FrameRateLimiter(int framesPerSecond, Ticker time) {
    this.nanosPerFrame = SECOND_NANOS / framesPerSecond;
    this.time = time;
    this.paidUntilNanos = time.read();
  }

  /** Counts a frame, and returns for how many nanoseconds its connection must pause. */
  synchronized long charge(int frameBytes) {
    long now = time.read();
    paidUntilNanos =
        now + Math.max(0, paidUntilNanos - now) + (frameBytes < SMALL_BYTES ? nanosPerFrame : 0);
    return Math.max(0, paidUntilNanos - now - SECOND_NANOS);
  }
}
