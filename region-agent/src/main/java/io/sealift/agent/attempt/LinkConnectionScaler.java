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
  public static final int MAX_CONNECTIONS = 32;

  /**
   * The minimum TCP window to aim for on each connection. It is slightly above TCP's initial window
   * of 10 packets.
   */
  private static final int WINDOW_BYTES = 16 << 10;

  /**
   * The round-trip time above which a link needs several connections. On faster links, one
   * connection delivers data as fast as an attempt can process it.
   */
  private static final long HIGH_LATENCY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** How many round trips one measurement of the rate takes. */
  private static final int ROUND_TRIPS_PER_MEASUREMENT = 4;

  private final Semaphore extraConnectionPermits;

  /** The attempts that could use one more connection, each mapped to its job. Oldest first. */
  private final Map<AttemptId, CopyJobId> unsaturatedAttempts = new LinkedHashMap<>();

  private int openConnections;
  private int neededConnections = 1;
  private long roundTripNanos = Long.MAX_VALUE;
  private long minRoundTripNanos = Long.MAX_VALUE;
  private long measurementStartNanos;
  private long measuredBytes;

  /**
   * Creates the scaler for one link, with no connections open.
   *
   * @param extraConnectionPermits one permit for each connection beyond an attempt's first one. All
   *     links of an agent share them, because each connection needs memory
   */
  public LinkConnectionScaler(Semaphore extraConnectionPermits) {
    this.extraConnectionPermits = extraConnectionPermits;
  }

  /**
   * Whether the link's round-trip time is so long that an attempt may need several connections.
   * True until the first measurement.
   */
  public synchronized boolean hasHighLatency() {
    return roundTripNanos >= HIGH_LATENCY_NANOS;
  }

  public synchronized int openConnections() {
    return openConnections;
  }

  /**
   * Registers an attempt that starts to download, and counts its first connection, which no limit
   * applies to. {@code nowNanos} is the current time.
   */
  public synchronized void begin(CopyJobId job, AttemptId attempt, long nowNanos) {
    if (openConnections == 0) {
      startMeasurement(nowNanos);
    }
    openConnections++;
    unsaturatedAttempts.put(attempt, job);
  }

  public synchronized void end(AttemptId attempt) {
    openConnections--;
    unsaturatedAttempts.remove(attempt);
  }

  /**
   * Records that the attempt has no use for more connections, so further connections go to other
   * attempts.
   */
  public synchronized void markSaturated(AttemptId attempt) {
    unsaturatedAttempts.remove(attempt);
  }

  /**
   * Reserves an extra connection for the attempt if the link needs one, and returns whether it did.
   * Only a job's oldest attempt gets extra connections. With equal shares, all its attempts would
   * end together, and the link would be idle until the next ones start.
   */
  public synchronized boolean tryAddConnection(AttemptId attempt) {
    CopyJobId job = unsaturatedAttempts.get(attempt);
    boolean isOldest =
        unsaturatedAttempts.entrySet().stream()
            .filter(entry -> entry.getValue().equals(job))
            .findFirst()
            .filter(oldest -> oldest.getKey().equals(attempt))
            .isPresent();
    if (!isOldest || openConnections >= neededConnections || !extraConnectionPermits.tryAcquire()) {
      return false;
    }
    openConnections++;
    return true;
  }

  /** Releases a connection that {@link #tryAddConnection} has granted. */
  public synchronized void removeConnection() {
    openConnections--;
    extraConnectionPermits.release();
  }

  /**
   * Records that {@code byteCount} bytes arrived at the time {@code nowNanos}, and updates the
   * number of connections that the link needs.
   *
   * @param tripNanos the round-trip time of the connection that delivered the bytes
   */
  public synchronized void recordBytesReceived(long byteCount, long tripNanos, long nowNanos) {
    measuredBytes += byteCount;
    minRoundTripNanos = Math.min(minRoundTripNanos, tripNanos);
    if (roundTripNanos == Long.MAX_VALUE) {
      roundTripNanos = tripNanos;
    }
    long elapsed = nowNanos - measurementStartNanos;
    if (elapsed >= ROUND_TRIPS_PER_MEASUREMENT * roundTripNanos) {
      roundTripNanos = Math.min(roundTripNanos, minRoundTripNanos);
      double bytesPerRoundTrip = (double) measuredBytes / elapsed * roundTripNanos;
      neededConnections =
          hasHighLatency()
              ? (int) Math.min(MAX_CONNECTIONS, 2 + bytesPerRoundTrip / WINDOW_BYTES)
              : 1;
      startMeasurement(nowNanos);
    }
  }

  private void startMeasurement(long nowNanos) {
    measurementStartNanos = nowNanos;
    measuredBytes = 0;
  }
}
