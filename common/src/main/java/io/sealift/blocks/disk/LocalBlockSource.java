package io.sealift.blocks.disk;

import io.sealift.model.FailureException;

/**
 * Supplies blocks from data that the receiver already has, such as an older version, so that they
 * need not be transferred. They might be wrong, so the receiver checks each against its hash.
 */
public interface LocalBlockSource {
  /**
   * Returns the wanted blocks that may already exist locally, at the same disk offset.
   *
   * @throws FailureException in an outage, with {@code STORE_UNAVAILABLE} or {@code
   *     KEY_SERVICE_UNAVAILABLE}
   */
  BlockSet candidates(BlockHashes newHashes) throws FailureException;

  /**
   * Reads the {@linkplain BlockCompression frame} of a block that {@link #candidates} has returned.
   * Returns its length, or 0 if it cannot be read.
   *
   * @throws FailureException in an outage, with {@code STORE_UNAVAILABLE} or {@code
   *     KEY_SERVICE_UNAVAILABLE}
   */
  int readFrame(int segment, int block, byte[] target) throws FailureException;
}
