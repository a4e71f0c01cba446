package io.sealift.agent.transfer;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.net.http.ByteRange;
import io.sealift.net.http.PullConnection;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The bytes of the requested parts of a segment's file, one part after the other. If all bytes were
 * read, closing makes the connection available for reuse. Otherwise closing ends the connection.
 * Confined to one thread.
 */
public final class SegmentResponseBody implements AutoCloseable {
  private final BlockClient client;
  private final PullConnection connection;
  private final BlockPortRequest request;
  private final List<ByteRange> ranges;
  private final long fileLength;
  private final StopSignal stop;
  private int rangeIndex;
  private long position;
  private boolean closed;

  SegmentResponseBody(
      BlockClient client,
      PullConnection connection,
      BlockPortRequest request,
      List<ByteRange> ranges,
      long fileLength,
      StopSignal stop) {
    this.connection = connection;
    this.request = request;
    this.ranges = ranges;
    this.fileLength = fileLength;
    this.stop = stop;
    this.client = client;
    this.position = ranges.get(0).first();
  }

  /** Length of the whole file in bytes. */
  public long fileLength() {
    return fileLength;
  }

  /** The round trip of the connection, measured when it was opened. */
  public long roundTripNanos() {
    return connection.roundTripNanos();
  }

  /** Whether the next {@link #readFully} would start at this offset of the remote file. */
  public boolean isAt(long offset) {
    if (position < ranges.get(rangeIndex).end()) {
      return position == offset;
    }
    return rangeIndex + 1 < ranges.size() && ranges.get(rangeIndex + 1).first() == offset;
  }

  /**
   * Fills the buffer from the current byte range of the response.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE} if the range has too few bytes left,
   *     or if no byte arrives in time.
   */
  public void readFully(ByteBuffer target) throws FailureException {
    if (position == ranges.get(rangeIndex).end() && rangeIndex + 1 < ranges.size()) {
      rangeIndex++;
      position = ranges.get(rangeIndex).first();
      request.readRangeHeaders(connection, ranges.get(rangeIndex), stop);
    }
    if (target.remaining() > ranges.get(rangeIndex).end() - position) {
      throw connection.failure("the answer is shorter than the segment");
    }
    int count = target.remaining();
    connection.readFully(target, stop);
    position += count;
    client.recordCopiedBytes(count);
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    boolean complete = rangeIndex == ranges.size() - 1 && position == ranges.get(rangeIndex).end();
    if (complete && !connection.hasUnreadBytes()) {
      client.release(request.source(), connection);
    } else {
      connection.close();
    }
  }
}
