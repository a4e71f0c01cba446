package io.sealift.coordinator.tunnel;

import com.github.benmanes.caffeine.cache.Ticker;
import java.util.Optional;

/**
 * Limits the copies that the head office relays between remote sites, because they use its uplink.
 * Thread-safe.
 */
final class RelayRateLimiter {
  /** Headers of Ethernet, IP, TCP, TLS and WebSockets add about 5 % to the payload. */
  private static final double WIRE_FACTOR = 1.05;

  private final Ticker ticker;
  private Optional<Long> bytesPerSecond = Optional.empty();
  private long paidUntilNanos;

  /** Creates a limiter without a limit. */
  RelayRateLimiter(Ticker ticker) {
    this.ticker = ticker;
    this.paidUntilNanos = ticker.read();
  }

  /** Sets the limit. A limit of 0 is ignored, because the admission then ends these tunnels. */
  synchronized void setLimit(Optional<Long> rate) {
    if (!rate.equals(bytesPerSecond) && !rate.equals(Optional.of(0L))) {
      bytesPerSecond = rate;
      paidUntilNanos = ticker.read();
    }
  }

  /** Counts relayed bytes, and returns for how many nanoseconds their sender must pause. */
  synchronized long charge(int bytes) {
    if (bytesPerSecond.isEmpty()) {
      return 0;
    }
    long now = ticker.read();
    long pauseNanos =
        Math.max(0, paidUntilNanos - now)
            + (long) (bytes * WIRE_FACTOR * 1e9 / bytesPerSecond.get());
    paidUntilNanos = now + pauseNanos;
    return pauseNanos;
  }
}
