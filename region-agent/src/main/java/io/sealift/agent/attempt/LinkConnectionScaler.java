package io.sealift.agent.attempt;

import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Scales the total number of connections that are used to download from one source region.
 *
 * <p>A connection sends one window of bytes per round trip, and each lost packet makes its window
 * smaller. So a link with high latency needs several connections. The scaler allows one connection
 * more than the measured rate needs, and keeps adding connections while the rate rises. Callers
 * pass in the current time. Safe for use by many threads.
 */
public final class LinkConnectionScaler {
  /**
   * The maximum number of connections to one source region. An attempt may always open its first
   * connection, even beyond this limit.
   */
  public static final int MAX = 32;

  /**
   * The minimum TCP window to aim for on each connection. It is slightly above TCP's initial window
   * of 10 packets.
   */
  private static final int WINDOW_BYTES = 16 << 10;

  /**
   * The round-trip time above which a link needs several connections. On faster links, one
   * connection delivers data as fast as an attempt can process it.
   */
  private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** How many round trips one measurement of the rate takes. */
  private static final int ROUND_TRIPS = 4;

  private final Semaphore further;

  /** The attempts that could use one more connection, each mapped to its job. Oldest first. */
  private final Map<AttemptId, CopyJobId> eager = new LinkedHashMap<>();

  private int used;
  private int needed = 1;
  private long roundTripNanos = Long.MAX_VALUE;
  private long shortestNanos = Long.MAX_VALUE;
  private long sinceNanos;
  private long bytes;

  /**
   * Creates the scaler for one link, with no connections open.
   *
   * @param further one permit for each connection beyond an attempt's first one. All links of an
   *     agent share them, because each connection needs memory
   */
  public LinkConnectionScaler(Semaphore further) {
    this.further = further;
  }

  /**
   * Whether the link's round-trip time is so long that an attempt may need several connections.
   * True until the first measurement.
   */
  public synchronized boolean hasHighLatency() {
    return roundTripNanos >= LONG_NANOS;
  }

  public synchronized int used() {
    return used;
  }

  /**
   * Registers an attempt that starts to download, and counts its first connection, which no limit
   * applies to. {@code nanos} is the current time.
   */
  public synchronized void begin(CopyJobId job, AttemptId attempt, long nanos) {
    if (used == 0) {
      measureFrom(nanos);
    }
    used++;
    eager.put(attempt, job);
  }

  public synchronized void end(AttemptId attempt) {
    used--;
    eager.remove(attempt);
  }

  /**
   * Records that the attempt has no use for more connections, so further connections go to other
   * attempts.
   */
  public synchronized void markSaturated(AttemptId attempt) {
    eager.remove(attempt);
  }

  /**
   * Reserves an extra connection for the attempt if the link needs one, and returns whether it did.
   * Only a job's oldest attempt gets extra connections. With equal shares, all its attempts would
   * end together, and the link would be idle until the next ones start.
   */
  public synchronized boolean add(AttemptId attempt) {
    CopyJobId job = eager.get(attempt);
    boolean isOldest =
        eager.entrySet().stream()
            .filter(each -> each.getValue().equals(job))
            .findFirst()
            .filter(oldest -> oldest.getKey().equals(attempt))
            .isPresent();
    if (!isOldest || used >= needed || !further.tryAcquire()) {
      return false;
    }
    used++;
    return true;
  }

  /** Releases a connection that {@link #add} has granted. */
  public synchronized void remove() {
    used--;
    further.release();
  }

  /**
   * Records that {@code count} bytes arrived at the time {@code nanos}, and updates the number of
   * connections that the link needs.
   *
   * @param tripNanos the round-trip time of the connection that delivered the bytes
   */
  public synchronized void arrived(long count, long tripNanos, long nanos) {
    bytes += count;
    shortestNanos = Math.min(shortestNanos, tripNanos);
    if (roundTripNanos == Long.MAX_VALUE) {
      roundTripNanos = tripNanos;
    }
    long elapsed = nanos - sinceNanos;
    if (elapsed >= ROUND_TRIPS * roundTripNanos) {
      roundTripNanos = Math.min(roundTripNanos, shortestNanos);
      double perRoundTrip = (double) bytes / elapsed * roundTripNanos;
      needed = hasHighLatency() ? (int) Math.min(MAX, 2 + perRoundTrip / WINDOW_BYTES) : 1;
      measureFrom(nanos);
    }
  }

  private void measureFrom(long nanos) {
    sinceNanos = nanos;
    bytes = 0;
  }
}
