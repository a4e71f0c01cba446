package io.sealift.agent.transfer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.http.BlockConnection;
import io.sealift.http.BlockConnection.Timeouts;
import io.sealift.http.ResponseHead;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.Endpoint;
import io.sealift.telemetry.MetricNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Pulls sealed segments from other agents' block ports, and reuses connections. Safe for use by
 * many threads. Each {@link SegmentBody} is confined to one thread.
 */
public final class BlockClient implements AutoCloseable {
  private static final int MAX_IDLE_PER_ENDPOINT = 32;
  private static final int MAX_ERROR_BYTES = 256;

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
    String head = head(endpoint, new SignedCall("GET", pull.path(), pull.ticket()));
    return exchange(
        endpoint,
        pull.ranges().stream()
            .map(range -> head + "Range: " + range + "\r\n\r\n")
            .collect(Collectors.joining()),
        stop,
        connection ->
            new SegmentBody(
                this,
                connection,
                pull.ranges(),
                readPart(connection, pull.ranges().get(0), stop),
                stop));
  }

  /**
   * Requests blocks of a segment, compressed and sealed in one message. Fails with {@code
   * UNSUPPORTED} if the source can only send them unchanged.
   */
  public SegmentBody pull(Endpoint endpoint, PackedPull pull, StopSignal stop)
      throws FailureException {
    String head =
        head(
                endpoint,
                new SignedCall("GET", pull.path(), pull.ticket(), pull.blocks(), pull.pages()))
            + "%s: %s\r\n".formatted(BlockBitmap.HEADER, pull.blocks())
            + (pull.pages().isEmpty()
                ? ""
                : "%s: %s\r\n".formatted(BlockServer.PAGES_HEADER, pull.pages()));
    return exchange(
        endpoint,
        head + "\r\n",
        stop,
        connection -> {
          ResponseHead response = connection.readHead(stop);
          long length = response.contentLength();
          if (response.status() != 200 || length <= 0) {
            throw refused(connection, response, stop);
          }
          return new SegmentBody(this, connection, List.of(new ByteRange(0, length)), length, stop);
        });
  }

  private String head(Endpoint endpoint, SignedCall call) {
    return "GET %s HTTP/1.1\r\nHost: %s\r\nAuthorization: %s%s\r\n%s: %s\r\n"
        .formatted(
            call.path(),
            endpoint,
            SignedCall.TICKET_SCHEME,
            call.ticket(),
            SignedCall.HEADER,
            signer.header(call));
  }

  /** Reads the head of the answer for this range. Returns the length of the whole file. */
  long readPart(BlockConnection connection, ByteRange range, StopSignal stop)
      throws FailureException {
    ResponseHead response = connection.readHead(stop);
    if (response.status() != 206) {
      throw refused(connection, response, stop);
    }
    String contentRange = response.field("Content-Range");
    String total = contentRange.replaceFirst(".*/", "");
    long fileLength = total.matches("\\d{1,18}") ? Long.parseLong(total) : 0;
    if (response.contentLength() != range.length()
        || !contentRange.equals(range.contentRange(fileLength))) {
      throw connection.failure("it answered with another range");
    }
    return fileLength;
  }

  private static FailureException refused(
      BlockConnection connection, ResponseHead response, StopSignal stop) throws FailureException {
    ByteBuffer body =
        ByteBuffer.allocate((int) Math.max(0, Math.min(MAX_ERROR_BYTES, response.contentLength())));
    connection.readFully(body, stop);
    String reason =
        new String(body.array(), StandardCharsets.US_ASCII)
            .strip()
            .replaceAll("[^\\x20-\\x7e]", "?");
    String message = "cannot pull from %s: %s".formatted(connection.endpoint(), reason);
    return switch (response.status()) {
      case 401 -> new FailureException(FailureCode.TICKET_REFUSED, message);
      case 404 -> new FailureException(FailureCode.SOURCE_GONE, message);
      case 422 -> new FailureException(FailureCode.SOURCE_CORRUPT, message);
      case 409 -> new FailureException(FailureCode.UNSUPPORTED, message);
      default -> connection.failure("it answered %d: %s".formatted(response.status(), reason));
    };
  }

  /** Reads the head of the first answer. */
  @FunctionalInterface
  private interface Answer {
    SegmentBody on(BlockConnection connection) throws FailureException;
  }

  private SegmentBody exchange(Endpoint endpoint, String heads, StopSignal stop, Answer answer)
      throws FailureException {
    @Nullable BlockConnection kept = takeIdle(endpoint);
    if (kept != null) {
      try {
        return exchange(kept, heads, stop, answer);
      } catch (FailureException e) {
        // That the other side closed an idle connection says nothing about the source.
        if (!kept.wasStale()) {
          throw e;
        }
      }
    }
    return exchange(BlockConnection.open(endpoint, timeouts, stop), heads, stop, answer);
  }

  private static SegmentBody exchange(
      BlockConnection connection, String heads, StopSignal stop, Answer answer)
      throws FailureException {
    boolean answered = false;
    try {
      connection.send(heads, stop);
      SegmentBody body = answer.on(connection);
      answered = true;
      return body;
    } finally {
      if (!answered) {
        connection.close();
      }
    }
  }

  void count(int bytes) {
    userCopyBytes.increment(bytes);
  }

  private synchronized @Nullable BlockConnection takeIdle(Endpoint endpoint) {
    Deque<BlockConnection> connections = idle.get(endpoint);
    return connections == null ? null : connections.pollFirst();
  }

  synchronized void giveBack(BlockConnection connection) {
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
