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
  private static final int READ_AHEAD_FACTOR = 16;

  /**
   * The maximum number of unread bytes that are drained from a response to keep its connection
   * reusable.
   */
  private static final int MAX_DRAIN_BYTES = 64 << 10;

  /** Requests a range of the object. Fails if the object is missing. */
  @FunctionalInterface
  interface RangeFetcher {
    BucketClient.ObjectRange get(ByteRange range) throws StoreException;
  }

  private final BucketUrl url;
  private final String name;
  private final LostObjectDetector lostObjects;
  private final RangeFetcher rangeFetcher;
  private final long lengthBytes;

  /**
   * The open S3 response, which delivers the object's bytes from offset {@link #nextOffset} to
   * {@link #responseEnd}.
   */
  private ResponseInputStream<?> body;

  private long nextOffset;
  private long responseEnd;
  private long sequentialStart;

  /**
   * Opens the object by requesting the range {@code firstRange}, whose response also gives the
   * object's length.
   *
   * @param name what error messages call the segment
   */
  ObjectReader(
      BucketUrl url,
      String name,
      LostObjectDetector lostObjects,
      RangeFetcher rangeFetcher,
      ByteRange firstRange)
      throws StoreException {
    BucketClient.ObjectRange response =
        lostObjects.read(name, firstRange.first(), () -> rangeFetcher.get(firstRange));
    this.lostObjects = lostObjects;
    this.url = url;
    this.name = name;
    this.rangeFetcher = rangeFetcher;
    this.lengthBytes = response.objectBytes();
    this.body = response.bytes();
    this.nextOffset = firstRange.first();
    this.sequentialStart = nextOffset;
    this.responseEnd = Math.min(firstRange.end(), lengthBytes);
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
    lostObjects.read(name, position + target.remaining(), () -> fill(target, position));
  }

  private ByteBuffer fill(ByteBuffer target, long position) throws StoreException {
    if (position != nextOffset) {
      close();
      nextOffset = position;
      responseEnd = position;
      sequentialStart = position;
    }
    for (boolean isNewResponse = false; target.hasRemaining(); ) {
      if (nextOffset == responseEnd) {
        request(Math.max(target.remaining(), READ_AHEAD_FACTOR * (nextOffset - sequentialStart)));
        isNewResponse = true;
      }
      try {
        receive(target);
      } catch (IOException | UncheckedIOException | SdkException e) {
        abort();
        // Servers disconnect idle readers, so if the stream is from an earlier read, loop and
        // request the range again. Only the failure of a fresh stream is an error.
        if (isNewResponse) {
          throw BucketErrors.of("read", url, e);
        }
      }
    }
    return target;
  }

  private void request(long bytes) throws StoreException {
    close();
    ByteRange range = new ByteRange(nextOffset, Math.min(nextOffset + bytes, lengthBytes));
    body = rangeFetcher.get(range).bytes();
    responseEnd = range.end();
  }

  private void receive(ByteBuffer target) throws IOException {
    int length = (int) Math.min(target.remaining(), responseEnd - nextOffset);
    int count = body.read(target.array(), target.arrayOffset() + target.position(), length);
    if (count < 0) {
      throw new EOFException("its answer ended early");
    }
    target.position(target.position() + count);
    nextOffset += count;
  }

  private void abort() {
    body.abort();
    responseEnd = nextOffset;
  }

  @Override
  public synchronized void close() {
    if (responseEnd - nextOffset > MAX_DRAIN_BYTES) {
      abort();
      return;
    }
    try (InputStream stream = body) {
      stream.skipNBytes(responseEnd - nextOffset);
    } catch (IOException | UncheckedIOException | SdkException e) {
      LOGGER.atDebug().setCause(e).log("the connection to the S3 server is not used again");
    }
    responseEnd = nextOffset;
  }
}
