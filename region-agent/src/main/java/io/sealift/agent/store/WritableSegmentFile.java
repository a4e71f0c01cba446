package io.sealift.agent.store;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * A segment file that one attempt is writing. Supports writes at any position. Used by one thread
 * at a time.
 */
public interface WritableSegmentFile extends AutoCloseable {
  /**
   * Waits for scratch space, if the store needs any. Call it before the first write.
   *
   * @param stop is checked meanwhile, and during a long {@link #complete}
   * @throws FailureException if no scratch space becomes available, or {@code stop} ends the wait
   */
  default void reserve(long maxBytes, StopSignal stop) throws FailureException {}

  /**
   * Writes all remaining bytes of the buffer at this position.
   *
   * @throws StoreException with {@code NO_SPACE} if the disk is full, or {@code STORE_UNAVAILABLE}
   *     if it is read-only
   */
  void write(ByteBuffer bytes, long position) throws StoreException;

  /**
   * Fills the buffer with bytes that were written at this position.
   *
   * @throws StoreException if the bytes cannot be read back
   */
  void read(ByteBuffer target, long position) throws StoreException;

  /**
   * Syncs the bytes written so far to disk, so that a later attempt can resume from them even after
   * a power cut.
   *
   * @throws StoreException as {@link #write} does
   */
  void flush() throws StoreException;

  /**
   * Drops all bytes from this position on.
   *
   * @throws StoreException as {@link #write} does
   */
  void truncate(long lengthBytes) throws StoreException;

  /**
   * Makes the file durable, and then visible. Nothing may be written afterwards. If this fails, the
   * attempt must not report the file.
   *
   * @throws StoreException with {@code NO_SPACE} if the store is full, {@code STORE_UNAVAILABLE} in
   *     an outage, or {@code STORE_FAILED} if the snapshot was deleted meanwhile
   */
  void complete() throws StoreException;

  /** Deletes the file, unless it has been completed and added to the store. */
  @Override
  void close();

  /** Fills the buffer from this position of a file, for {@link #read}. */
  static void readFully(FileChannel file, ByteBuffer target, long position) throws IOException {
    long end = position + target.remaining();
    while (target.hasRemaining()) {
      if (file.read(target, end - target.remaining()) < 0) {
        throw new EOFException("the file is too short");
      }
    }
  }
}
