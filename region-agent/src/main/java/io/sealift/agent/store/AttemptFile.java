package io.sealift.agent.store;

import io.sealift.copy.FailureException;
import io.sealift.copy.StopSignal;
import java.nio.ByteBuffer;

/** The segment file that one attempt writes, in any order. Used by one thread at a time. */
public interface AttemptFile extends AutoCloseable {
  /**
   * Waits for scratch space, if the store needs any. Call it before the first write.
   *
   * @param stop is checked meanwhile, and during a long {@link #complete}
   */
  default void reserve(long maxBytes, StopSignal stop) throws FailureException {}

  /** Writes all remaining bytes of the buffer at this position. */
  void write(ByteBuffer bytes, long position) throws StoreException;

  /**
   * Makes the file durable, and then visible. Nothing may be written afterwards. If this fails, the
   * attempt must not report the file.
   */
  void complete() throws StoreException;

  /** Deletes the file, unless it became visible. */
  @Override
  void close();
}
