package io.sealift.blocks.transfer;

import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.Time;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Measures how fast the blocks of one job arrive, and decides whether to send a patch. A patch
 * saves time if the link is slower than encoding and applying it. Safe for use by many threads.
 */
public final class LinkSpeedEstimator {
  /**
   * The threshold for a fast link, in bytes per second per connection. A fast link gets whole
   * blocks instead of a patch. For comparison, one CPU core decrypts, compresses and encrypts at
   * about four times this rate.
   */
  public static final long FAST_BYTES_PER_SECOND = 32_000_000;

  /** The minimum duration of a valid speed measurement. Shorter ones mostly reflect CPU load. */
  private static final long MIN_SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * How long the result "this link is fast" stays valid. The result "slow" never expires, because
   * measuring again would send whole blocks over the slow link instead of a patch.
   */
  private static final long FAST_RESULT_TTL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Measured(boolean isSlow, long atNanos) {}

  private final Time time;
  private volatile Optional<Measured> lastMeasurement = Optional.empty();

  public LinkSpeedEstimator(Time time) {
    this.time = time;
  }

  /**
   * Chooses between a patch and whole blocks for one transfer over this link.
   *
   * @param transferMode the mode that the user chose
   * @param maxBytesPerSecond the transfer's rate limit, or {@link Long#MAX_VALUE}
   */
  public SendMode sendMode(TransferMode transferMode, long maxBytesPerSecond) {
    if (transferMode != TransferMode.AUTO) {
      return transferMode == TransferMode.COMPACT ? SendMode.PATCH : SendMode.UNCHANGED;
    }
    if (maxBytesPerSecond < FAST_BYTES_PER_SECOND) {
      return SendMode.PATCH;
    }
    return lastMeasurement
        .filter(last -> last.isSlow() || time.nanoTime() - last.atNanos() < FAST_RESULT_TTL_NANOS)
        .map(last -> last.isSlow() ? SendMode.PATCH : SendMode.UNCHANGED)
        .orElse(SendMode.UNKNOWN);
  }

  void recordMeasurement(boolean isSlow) {
    lastMeasurement = Optional.of(new Measured(isSlow, time.nanoTime()));
  }

  /**
   * A throughput measurement over some received blocks.
   *
   * @param bytes the number of bytes transferred for these blocks
   * @param nanos the sum of the times from the first byte of a block to its last one
   */
  public record Sample(long bytes, long nanos) {
    public static final Sample NONE = new Sample(0, 0);

    boolean isSlow() {
      return nanos > MIN_SAMPLE_NANOS
          && nanos > bytes * (TimeUnit.SECONDS.toNanos(1) / (double) FAST_BYTES_PER_SECOND);
    }

    public Sample plus(Sample other) {
      return new Sample(bytes + other.bytes, nanos + other.nanos);
    }
  }

  /** How blocks cross a link. */
  public enum SendMode {
    /** Blocks are sent whole, in the form in which the sender stores them. */
    UNCHANGED,
    /** Blocks are sent as a patch against an older version. */
    PATCH,
    /** Not decided yet: the receiver must first measure the link with some whole blocks. */
    UNKNOWN
  }
}
