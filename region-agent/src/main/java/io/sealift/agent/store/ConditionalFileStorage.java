package io.sealift.agent.store;

import java.util.Optional;

/**
 * Small files beside a store's snapshots, which all agents of the region read and replace. A name
 * is a relative path, such as {@code keys/keys.sealed}. {@code toString} returns the store's URL.
 * Safe for use by many threads.
 */
public interface ConditionalFileStorage {
  /** The names of the key ring's files start with this. */
  String KEYS_PREFIX = "keys/";

  /**
   * The content of a file at one moment.
   *
   * @param version changes with the content
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Content(byte[] bytes, String version) {}

  /**
   * Reads a file with one request. Empty if the file does not exist.
   *
   * @throws StoreException with {@code STORE_UNAVAILABLE} if the server fails or refuses the
   *     request
   */
  Optional<Content> read(String name) throws StoreException;

  /**
   * Compare-and-swap: writes a file durably, unless another writer was faster. After an exception,
   * the write may have happened.
   *
   * @param expectedVersion the version that was read, or empty for a new file
   * @return whether the file was written
   * @throws StoreException with {@code NO_SPACE} if the bucket is full, or else {@code
   *     STORE_UNAVAILABLE}
   */
  boolean replace(String name, Optional<String> expectedVersion, byte[] bytes)
      throws StoreException;
}
