package io.sealift.agent.pull;

import java.time.Duration;
import java.util.Optional;

/** A moving average of one link's throughput, which ignores idle time. Thread-safe. */
final class ThroughputEstimator {
  /**
   * The decay period of the moving average: after this much transfer time, the weight of earlier
   * samples is halved.
   */
  private static final long HALF_LIFE_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long MIN_BYTES = 1 << 20;

  private long bytes;
  private long nanos;
  private Optional<Long> lastArrivalNanos = Optional.empty();
  private Optional<Long> rate = Optional.empty();

  /**
   * Records that {@code count} bytes arrived in the given interval. Overlapping intervals count
   * only once towards the transfer time.
   */
  synchronized void recordArrival(long count, long fromNanos, long toNanos) {
    long start = lastArrivalNanos.filter(last -> last - fromNanos > 0).orElse(fromNanos);
    bytes += count;
    nanos += Math.max(0, toNanos - start);
    lastArrivalNanos = Optional.of(toNanos);
    if (bytes >= MIN_BYTES && nanos > 0) {
      rate = Optional.of((long) (bytes * 1e9 / nanos));
    }
    if (bytes >= 2 * MIN_BYTES && nanos > HALF_LIFE_NANOS) {
      bytes /= 2;
      nanos /= 2;
    }
  }

  synchronized Optional<Long> bytesPerSecond() {
    return rate;
  }
}
