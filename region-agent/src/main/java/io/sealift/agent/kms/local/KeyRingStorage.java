package io.sealift.agent.kms.local;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.ConditionalFileStorage.Content;
import java.io.IOException;
import java.util.Optional;

/**
 * Reads and writes the files of a key ring, in a directory or in a bucket. Methods throw {@link
 * KmsException} during an outage of the bucket. Safe for use by many threads.
 */
interface KeyRingStorage {
  String RING_FILE = "keys.sealed";

  /**
   * Returns a file as it is now. The caller must not change the bytes.
   *
   * @throws KmsException with {@code KEY_SERVICE_UNAVAILABLE} if the bucket cannot be read
   */
  Optional<Content> read(String name) throws IOException, KmsException;

  /**
   * Reads a file of the key ring, but may return content that was cached up to 30 seconds ago.
   *
   * @throws KmsException with {@code KEY_SERVICE_UNAVAILABLE} if the bucket cannot be read
   */
  default Optional<Content> readCached(String name) throws IOException, KmsException {
    return read(name);
  }

  /**
   * Writes a file durably. Returns false if it no longer has the expected content.
   *
   * @throws KmsException with {@code KEY_SERVICE_UNAVAILABLE} if the bucket cannot be written
   */
  boolean replace(String name, Optional<Content> expected, byte[] bytes)
      throws IOException, KmsException;

  /**
   * Replaces a file that no other process is expected to write, and throws if it no longer has the
   * expected content.
   *
   * @throws IOException if another process has changed the file
   * @throws KmsException with {@code KEY_SERVICE_UNAVAILABLE} if the bucket cannot be written
   */
  default void write(String name, Optional<Content> expected, byte[] bytes)
      throws IOException, KmsException {
    if (!replace(name, expected, bytes)) {
      throw new IOException("another process has changed %s/%s; try again".formatted(this, name));
    }
  }
}
