package io.sealift.delta;

import io.sealift.protocol.Transfer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * How fast blocks arrive over one link, and so whether they should be compressed. That pays if the
 * link is slower than the work of both sides. Safe for use by many threads.
 */
public final class LinkSpeed {
  /**
   * The slowest link that is not compressed, in bytes per second and connection. A core opens,
   * compresses and seals about four times as much.
   */
  public static final long FAST = 32_000_000;

  /** Shorter measurements are ignored, because processor load dominates them. */
  private static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** After this time, the link is measured again. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Measured(boolean isSlow, long atNanos) {}

  private volatile Optional<Measured> measured = Optional.empty();

  /**
   * The way of one transfer over this link.
   *
   * @param transfer what its user chose
   * @param maxBytesPerSecond its rate limit, or {@link Long#MAX_VALUE}
   */
  public Way way(Transfer transfer, long maxBytesPerSecond) {
    if (transfer != Transfer.AUTO) {
      return transfer == Transfer.COMPACT ? Way.COMPRESSED : Way.UNCHANGED;
    }
    if (maxBytesPerSecond < FAST) {
      return Way.COMPRESSED;
    }
    return measured
        .filter(last -> System.nanoTime() - last.atNanos() < KEPT_NANOS)
        .map(last -> last.isSlow() ? Way.COMPRESSED : Way.UNCHANGED)
        .orElse(Way.UNKNOWN);
  }

  /** Records a measurement. Returns whether the link is slow. */
  boolean measured(Sample sample) {
    measured = Optional.of(new Measured(sample.isSlow(), System.nanoTime()));
    return sample.isSlow();
  }

  /**
   * Some blocks that have crossed the link.
   *
   * @param bytes their length on the link
   * @param nanos the sum of the times from the first byte of a block to its last one
   */
  public record Sample(long bytes, long nanos) {
    public static final Sample NONE = new Sample(0, 0);

    boolean isSlow() {
      return nanos > MIN_NANOS && nanos > bytes * (TimeUnit.SECONDS.toNanos(1) / (double) FAST);
    }

    public Sample plus(Sample other) {
      return new Sample(bytes + other.bytes, nanos + other.nanos);
    }
  }

  /** How blocks cross a link. */
  public enum Way {
    /** Whole blocks, as the sender keeps them. */
    UNCHANGED,
    /** Compressed together, and without the pages that the older version has. */
    COMPRESSED,
    /** The first blocks must measure the link. */
    UNKNOWN
  }
}
