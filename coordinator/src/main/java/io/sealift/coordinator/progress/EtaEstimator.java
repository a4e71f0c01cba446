package io.sealift.coordinator.progress;

import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

/**
 * Estimates the current rate and the remaining time. The rate is a weighted mean of the last
 * {@value #WINDOW_SECONDS} seconds. The weight of a second falls to 1/e after eight more seconds.
 * Does not read the clock. Not thread-safe.
 */
public final class EtaEstimator {
  static final int WINDOW_SECONDS = 30;

  private static final double DECAY_SECONDS = 8;

  /** Without any gain for this long, a copy is stalled, and its old rate predicts nothing. */
  private static final int STALL_SECONDS = 10;

  private final long now;
  private final double[] gains = new double[WINDOW_SECONDS];
  private int secondsSeen;

  public EtaEstimator(Instant now) {
    this.now = now.getEpochSecond();
  }

  /**
   * Records transferred bytes, spread evenly over the epoch seconds after {@code from} up to {@code
   * to}.
   */
  public void addGain(long bytes, long from, long to) {
    double bytesPerSecond = (double) bytes / Math.max(1, to - from);
    for (long second = Math.max(from + 1, now - WINDOW_SECONDS + 1); second <= to; second++) {
      // Seconds in the future count as now: the agent's clock is ahead of ours.
      int age = (int) Math.max(0, now - second);
      gains[age] += bytesPerSecond;
      secondsSeen = Math.max(secondsSeen, age + 1);
    }
  }

  /**
   * Records progress that is not reported yet, at an assumed rate between the epoch seconds {@code
   * from} and {@code to}. Seconds in the future are left out.
   */
  void addExpectedGain(double bytesPerSecond, long from, long to) {
    long end = Math.min(to, now);
    addGain(Math.round(bytesPerSecond * (end - from)), from, end);
  }

  /** Returns the current rate; empty if there was no progress recently. */
  public Optional<Long> bytesPerSecond() {
    if (Arrays.stream(gains, 0, STALL_SECONDS).allMatch(gain -> gain == 0)) {
      return Optional.empty();
    }
    double sum = 0;
    double weights = 0;
    for (int age = 0; age < secondsSeen; age++) {
      double weight = Math.exp(-age / DECAY_SECONDS);
      sum += weight * gains[age];
      weights += weight;
    }
    long rate = secondsSeen == 0 ? 0 : Math.round(sum / weights);
    return rate > 0 ? Optional.of(rate) : Optional.empty();
  }

  /** Returns how many seconds the remaining bytes take; empty if the rate is unknown. */
  public Optional<Long> secondsFor(long bytes) {
    return bytesPerSecond().map(rate -> Math.ceilDiv(bytes, rate));
  }
}
