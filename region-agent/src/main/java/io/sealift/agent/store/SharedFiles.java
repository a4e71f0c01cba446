package io.sealift.agent.store;

import java.util.Optional;

/**
 * Small files beside a store's snapshots, which all agents of the region read and replace. A name
 * is a relative path, such as {@code keys/keys.sealed}. Its text is its URL. Safe for use by many
 * threads.
 */
public interface SharedFiles {
  /** The names of the key ring's files start with this. */
  String KEYS = "keys/";

  /**
   * The content of a file at one moment.
   *
   * @param version changes with the content
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Content(byte[] bytes, String version) {}

  /** Costs one request. Empty if the file does not exist. */
  Optional<Content> read(String name) throws StoreException;

  /**
   * Writes a file durably, unless another writer was faster. After an exception, the write may have
   * happened.
   *
   * @param expected the version that was read, or empty for a new file
   * @return whether the file was written
   */
  boolean replace(String name, Optional<String> expected, byte[] bytes) throws StoreException;
}
