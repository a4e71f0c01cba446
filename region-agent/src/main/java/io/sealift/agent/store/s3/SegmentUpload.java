package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.OptionalLong;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Buffers a segment in a scratch file, and then uploads it to the bucket. It cannot be streamed,
 * because the file's header is written last.
 */
final class SegmentUpload implements WritableSegmentFile, ScratchSpace.FileOwner {

  private static final int BUFFER_BYTES = 128 << 10;
  private static final Duration MAX_RETRY_TIME = Duration.ofMinutes(1);
  private static final Duration HANG_TIMEOUT = Duration.ofMinutes(2);

  /** Uploads the finished scratch file to the bucket. */
  @FunctionalInterface
  interface Destination {
    /**
     * Uploads the segment file to the bucket. If {@code isRetry} is true, an earlier call may have
     * stored the file already.
     */
    void put(RequestBody file, boolean isRetry) throws StoreException;
  }

  private final ScratchSpace space;
  private final UploadFailureTracker uploads;
  private final Destination destination;
  private final FileChannel file;
  private final long startNanos = System.nanoTime();
  private StopSignal stop = StopSignal.NONE;
  private volatile OptionalLong lastSentNanos = OptionalLong.empty();
  private long lengthBytes;

  SegmentUpload(
      ScratchSpace space, FileChannel file, UploadFailureTracker uploads, Destination destination) {
    this.space = space;
    this.uploads = uploads;
    this.destination = destination;
    this.file = file;
  }

  @Override
  public void reserve(long maxBytes, StopSignal signal) throws FailureException {
    space.reserve(this, maxBytes, signal);
    stop = signal;
  }

  @Override
  public void write(ByteBuffer bytes, long position) throws StoreException {
    long end = position + bytes.remaining();
    try {
      while (bytes.hasRemaining()) {
        file.write(bytes, end - bytes.remaining());
      }
    } catch (IOException e) {
      throw ScratchSpace.toStoreException(e);
    }
    lengthBytes = Math.max(lengthBytes, end);
  }

  @Override
  public void read(ByteBuffer target, long position) throws StoreException {
    try {
      WritableSegmentFile.readFully(file, target, position);
    } catch (IOException e) {
      throw ScratchSpace.toStoreException(e);
    }
  }

  @Override
  public void flush() throws StoreException {
    try {
      file.force(false);
    } catch (IOException e) {
      throw ScratchSpace.toStoreException(e);
    }
  }

  @Override
  public void truncate(long length) throws StoreException {
    try {
      file.truncate(length);
    } catch (IOException e) {
      throw ScratchSpace.toStoreException(e);
    }
    lengthBytes = Math.min(lengthBytes, length);
  }

  /**
   * Uploads the file. In an outage, retries for up to a minute, but no longer than it took to
   * receive the segment. So a segment that came over a slow link rarely has to be fetched again.
   */
  @Override
  public void complete() throws StoreException {
    RetryLoop retries =
        new RetryLoop(
            SystemRuntime.INSTANCE,
            Backoff.CONNECTION,
            Duration.ofNanos(Math.min(System.nanoTime() - startNanos, MAX_RETRY_TIME.toNanos())));
    RequestBody body =
        RequestBody.fromContentProvider(
            () -> new BufferedInputStream(new FileBytes(), BUFFER_BYTES),
            lengthBytes,
            "application/octet-stream");
    for (boolean isRetry = false; ; isRetry = true) {
      try {
        stop.setUploading(true);
        destination.put(body, isRetry);
        uploads.recordSuccess(lengthBytes);
        return;
      } catch (StoreException e) {
        checkStopSignal();
        if (e.code().isOutage()) {
          uploads.recordFailure(lengthBytes, String.valueOf(e.getMessage()));
        }
        e.awaitRetry(retries);
      } finally {
        stop.setUploading(false);
      }
    }
  }

  @Override
  public boolean isHung() {
    return lastSentNanos.stream()
        .anyMatch(last -> System.nanoTime() - last > HANG_TIMEOUT.toNanos());
  }

  private void checkStopSignal() throws StoreException {
    try {
      stop.check();
    } catch (FailureException e) {
      throw new StoreException(e.code(), String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Streams the scratch file to the S3 client. Each read checks the stop signal, so that a cancel
   * ends the upload, and records progress, so that a slow upload is not taken for a hung one.
   */
  private final class FileBytes extends InputStream {
    private long position;

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      try {
        stop.check();
      } catch (FailureException e) {
        throw AbortedException.create("the upload was stopped", e);
      }
      lastSentNanos = OptionalLong.of(System.nanoTime());
      int count = file.read(ByteBuffer.wrap(target, offset, length), position);
      position += Math.max(0, count);
      return count;
    }

    @Override
    public int read() throws IOException {
      byte[] buffer = new byte[1];
      return read(buffer, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(buffer[0]);
    }
  }

  @Override
  public void close() {
    ScratchSpace.delete(file);
    space.release(this);
  }
}
