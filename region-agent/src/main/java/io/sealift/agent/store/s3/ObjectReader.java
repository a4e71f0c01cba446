package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoredFile;
import io.sealift.net.http.ByteRange;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Reads a segment file from a bucket with range requests. A random read requests only the bytes
 * that it needs, while sequential reads request growing ranges. Holds no buffer. Thread-safe.
 */
final class ObjectReader implements StoredFile {
  private static final Logger LOGGER = LoggerFactory.getLogger(ObjectReader.class);

  /**
   * The read-ahead factor: each range request asks for this multiple of the bytes that were read
   * sequentially so far.
   */
  private static final int GROWTH = 16;

  /**
   * The maximum number of unread bytes that are drained from a response to keep its connection
   * reusable.
   */
  private static final int DRAIN_BYTES = 64 << 10;

  /** Requests a range of the object. Fails if the object is missing. */
  @FunctionalInterface
  interface RangeFetcher {
    BucketClient.ObjectRange get(ByteRange range) throws StoreException;
  }

  private final BucketUrl url;
  private final String name;
  private final LostObjectDetector unreadable;
  private final RangeFetcher ranges;
  private final long lengthBytes;

  /**
   * The open S3 response, which delivers the object's bytes from offset {@link #next} to {@link
   * #end}.
   */
  private ResponseInputStream<?> body;

  private long next;
  private long end;
  private long rowStart;

  /**
   * Opens the object by requesting the range {@code first}, whose response also gives the object's
   * length.
   *
   * @param name what error messages call the segment
   */
  ObjectReader(
      BucketUrl url,
      String name,
      LostObjectDetector unreadable,
      RangeFetcher ranges,
      ByteRange first)
      throws StoreException {
    BucketClient.ObjectRange part = unreadable.read(name, first.first(), () -> ranges.get(first));
    this.unreadable = unreadable;
    this.url = url;
    this.name = name;
    this.ranges = ranges;
    this.lengthBytes = part.objectBytes();
    this.body = part.bytes();
    this.next = first.first();
    this.rowStart = next;
    this.end = Math.min(first.end(), lengthBytes);
  }

  @Override
  public long lengthBytes() {
    return lengthBytes;
  }

  @Override
  public synchronized void read(ByteBuffer target, long position) throws StoreException {
    if (position + target.remaining() > lengthBytes) {
      throw StoreException.ofSegment(
          name, new EOFException("the file ends at byte " + lengthBytes));
    }
    // Identify this read by its end offset. Opening the object is tracked by start offset, so
    // each successful reopening would otherwise reset this read's failure record.
    unreadable.read(name, position + target.remaining(), () -> fill(target, position));
  }

  private ByteBuffer fill(ByteBuffer target, long position) throws StoreException {
    if (position != next) {
      close();
      next = position;
      end = position;
      rowStart = position;
    }
    for (boolean isNew = false; target.hasRemaining(); ) {
      if (next == end) {
        request(Math.max(target.remaining(), GROWTH * (next - rowStart)));
        isNew = true;
      }
      try {
        receive(target);
      } catch (IOException | UncheckedIOException | SdkException e) {
        abort();
        // Servers disconnect idle readers, so if the stream is from an earlier read, loop and
        // request the range again. Only the failure of a fresh stream is an error.
        if (isNew) {
          throw BucketErrors.of("read", url, e);
        }
      }
    }
    return target;
  }

  private void request(long bytes) throws StoreException {
    close();
    ByteRange range = new ByteRange(next, Math.min(next + bytes, lengthBytes));
    body = ranges.get(range).bytes();
    end = range.end();
  }

  private void receive(ByteBuffer target) throws IOException {
    int wanted = (int) Math.min(target.remaining(), end - next);
    int count = body.read(target.array(), target.arrayOffset() + target.position(), wanted);
    if (count < 0) {
      throw new EOFException("its answer ended early");
    }
    target.position(target.position() + count);
    next += count;
  }

  private void abort() {
    body.abort();
    end = next;
  }

  @Override
  public synchronized void close() {
    if (end - next > DRAIN_BYTES) {
      abort();
      return;
    }
    try (InputStream rest = body) {
      rest.skipNBytes(end - next);
    } catch (IOException | UncheckedIOException | SdkException e) {
      LOGGER.atDebug().setCause(e).log("the connection to the S3 server is not used again");
    }
    end = next;
  }
}
