package io.sealift.agent.transfer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.protocol.Endpoint;
import io.sealift.telemetry.MetricNames;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Pulls sealed segments from other agents' block ports, and reuses connections. Safe for use by
 * many threads. Each {@link SegmentBody} is confined to one thread.
 */
public final class BlockClient implements AutoCloseable {
  private static final int MAX_IDLE_PER_ENDPOINT = 32;

  /** How long the client waits for a connection, and for the next byte. */
  public record Timeouts(Duration connect, Duration progress) {
    public static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(5), Duration.ofSeconds(15));
  }

  /**
   * The parts of a segment's file to pull.
   *
   * @param ranges 1 to {@link #MAX_RANGES}, in ascending order. They are requested together, so
   *     that a long link does not idle between them
   */
  public record Pull(SnapshotId snapshotId, int segment, List<ByteRange> ranges, String ticket) {
    /** This number of requests fits into a socket's buffer before the first answer is read. */
    public static final int MAX_RANGES = 8;

    public Pull {
      ranges = List.copyOf(ranges);
      if (ranges.isEmpty() || ranges.size() > MAX_RANGES) {
        throw new IllegalArgumentException("a pull cannot have %d ranges".formatted(ranges.size()));
      }
    }

    String path() {
      return BlockClient.path(snapshotId, segment);
    }

    // Omits the ticket, which must not be logged.
    @Override
    public String toString() {
      return path() + " " + ranges;
    }
  }

  /**
   * Blocks of a segment to pull in one message.
   *
   * @param blocks the value of the header {@code Sealift-Blocks}
   * @param pages the value of the header {@code Sealift-Pages}; empty for all pages
   */
  public record PackedPull(
      SnapshotId snapshotId, int segment, String blocks, String pages, String ticket) {
    String path() {
      return BlockClient.path(snapshotId, segment);
    }

    // Omits the ticket, which must not be logged.
    @Override
    public String toString() {
      return path() + " " + blocks;
    }
  }

  private static String path(SnapshotId snapshotId, int segment) {
    return "/v1/segments/%s/%d".formatted(snapshotId, segment);
  }

  private final AgentSigner signer;
  private final Timeouts timeouts;
  private final Counter userCopyBytes;
  private final Map<Endpoint, Deque<BlockConnection>> idle = new HashMap<>();
  private boolean closed;

  public BlockClient(AgentSigner signer, Timeouts timeouts, MeterRegistry meters) {
    this.signer = signer;
    this.timeouts = timeouts;
    this.userCopyBytes =
        Counter.builder(MetricNames.BYTES).tag("path", "user-copy").register(meters);
  }

  /** Requests parts of a segment's file. Returns when the head of the first answer was read. */
  public SegmentBody pull(Endpoint endpoint, Pull pull, StopSignal stop) throws FailureException {
    String signature = signer.header(new SignedCall("GET", pull.path(), pull.ticket()));
    return exchange(
        endpoint, stop, connection -> connection.request(pull, signature, stop, this::giveBack));
  }

  /**
   * Requests blocks of a segment, compressed and sealed in one message. Fails with {@code
   * UNSUPPORTED} if the source can only send them unchanged.
   */
  public SegmentBody pull(Endpoint endpoint, PackedPull pull, StopSignal stop)
      throws FailureException {
    String signature =
        signer.header(
            new SignedCall("GET", pull.path(), pull.ticket(), pull.blocks(), pull.pages()));
    return exchange(
        endpoint, stop, connection -> connection.request(pull, signature, stop, this::giveBack));
  }

  /** Sends a request on a connection, and reads the head of its answer. */
  @FunctionalInterface
  private interface Exchange {
    SegmentBody on(BlockConnection connection) throws FailureException, StaleConnectionException;
  }

  private SegmentBody exchange(Endpoint endpoint, StopSignal stop, Exchange exchange)
      throws FailureException {
    @Nullable BlockConnection kept = takeIdle(endpoint);
    if (kept != null) {
      try {
        return answered(kept, exchange);
      } catch (StaleConnectionException e) {
        // The other side closed an idle connection. That says nothing about the source, so try a
        // new connection.
        kept.close();
      }
    }
    BlockConnection fresh = BlockConnection.open(endpoint, timeouts, userCopyBytes, stop);
    try {
      return answered(fresh, exchange);
    } catch (StaleConnectionException e) {
      throw fresh.unreachable("the connection was closed", e);
    }
  }

  private static SegmentBody answered(BlockConnection connection, Exchange exchange)
      throws FailureException, StaleConnectionException {
    boolean answered = false;
    try {
      SegmentBody body = exchange.on(connection);
      answered = true;
      return body;
    } finally {
      if (!answered) {
        connection.close();
      }
    }
  }

  private synchronized @Nullable BlockConnection takeIdle(Endpoint endpoint) {
    Deque<BlockConnection> connections = idle.get(endpoint);
    return connections == null ? null : connections.pollFirst();
  }

  private synchronized void giveBack(BlockConnection connection) {
    Deque<BlockConnection> connections =
        idle.computeIfAbsent(connection.endpoint(), key -> new ArrayDeque<>());
    if (closed || connections.size() >= MAX_IDLE_PER_ENDPOINT) {
      connection.close();
    } else {
      connections.addFirst(connection);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    idle.values().forEach(connections -> connections.forEach(BlockConnection::close));
    idle.clear();
  }
}
