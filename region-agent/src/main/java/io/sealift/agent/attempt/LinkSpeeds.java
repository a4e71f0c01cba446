package io.sealift.agent.attempt;

import io.sealift.agent.transfer.RateLimiter;
import io.sealift.copy.RegionId;
import io.sealift.protocol.Transfer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Remembers how fast blocks arrive from each region, and decides whether they should be compressed.
 * That pays if the link is slower than the work of both agents. Safe for use by many threads.
 */
public final class LinkSpeeds {
  /**
   * The slowest link that is not compressed, in bytes per second and connection. A core opens,
   * compresses and seals about four times as much.
   */
  public static final long FAST = 32_000_000;

  /** A shorter time says more about a busy processor than about the link. */
  private static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Measured(boolean isSlow, long atNanos) {}

  private final Map<RegionId, Measured> measured = new ConcurrentHashMap<>();
  private final Map<RegionId, LinkConnections> connections = new ConcurrentHashMap<>();
  private final Semaphore further;
  private final int partBytes;

  public LinkSpeeds(TransferMemory memory) {
    this.further = new Semaphore(memory.furtherConnections());
    this.partBytes = memory.partBytes();
  }

  /** The most compressed blocks that an attempt requests at once, in bytes. */
  public int partBytes() {
    return partBytes;
  }

  /** The connections to a region's agents, which all attempts share. */
  public LinkConnections connections(RegionId region) {
    return connections.computeIfAbsent(region, id -> new LinkConnections(further));
  }

  /** Whether the link must be measured before {@link #isSlow} can answer. */
  public boolean isUnknown(Transfer transfer, RegionId region) {
    return transfer == Transfer.AUTO && last(region).isEmpty();
  }

  /** Whether compression pays for a copy with this rate limit. */
  public boolean isSlow(Transfer transfer, RegionId region, RateLimiter limiter) {
    return transfer == Transfer.COMPACT
        || (transfer == Transfer.AUTO
            && (limiter.bytesPerSecond() < FAST
                || last(region).filter(Measured::isSlow).isPresent()));
  }

  private Optional<Measured> last(RegionId region) {
    return Optional.ofNullable(measured.get(region))
        .filter(last -> System.nanoTime() - last.atNanos() < KEPT_NANOS);
  }

  /** Whether blocks may have to be compressed, as far as it is known before the first one. */
  public boolean mayCompress(Transfer transfer, RegionId region, RateLimiter limiter) {
    return isUnknown(transfer, region) || isSlow(transfer, region, limiter);
  }

  /**
   * Records how long a single block took from its first byte to its last one. Returns whether the
   * link is slow.
   */
  public boolean measured(RegionId region, long bytes, long nanos) {
    boolean isSlow =
        nanos > MIN_NANOS && nanos > bytes * (TimeUnit.SECONDS.toNanos(1) / (double) FAST);
    measured.put(region, new Measured(isSlow, System.nanoTime()));
    return isSlow;
  }
}
