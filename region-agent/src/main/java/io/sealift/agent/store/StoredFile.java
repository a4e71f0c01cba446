package io.sealift.agent.store;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/** A segment file opened for reading. Safe for use by many threads. */
public interface StoredFile extends AutoCloseable {
  long lengthBytes();

  /**
   * Fills a heap buffer with the bytes from this position on.
   *
   * @throws StoreException with {@code SOURCE_CORRUPT} if the file ends too early.
   */
  void read(ByteBuffer target, long position) throws StoreException;

  /** The path for {@code sendfile}. Empty if the file is not in a file system of this machine. */
  default Optional<Path> localFile() {
    return Optional.empty();
  }

  @Override
  void close();
}
