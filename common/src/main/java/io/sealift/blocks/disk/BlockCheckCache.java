package io.sealift.blocks.disk;

import java.util.function.BooleanSupplier;

/**
 * Remembers which {@linkplain BlockCompression frames} of a segment have matched their hashes, so
 * that an unchanged block is not decompressed and hashed again for each version. Used by one thread
 * at a time.
 */
@FunctionalInterface
public interface BlockCheckCache extends AutoCloseable {
  /** Remembers nothing, so every block is hashed. */
  BlockCheckCache NONE = (hashes, block, frame, frameLength, hashCheck) -> hashCheck.getAsBoolean();

  /**
   * Returns whether the frame matches the block's hash. May skip {@code hashCheck} only with proof
   * that exactly these bytes have passed it at this site, for the same hash and block length.
   *
   * @param frame starts with the frame, which has {@code frameLength} bytes
   */
  boolean verify(
      BlockHashes hashes, int block, byte[] frame, int frameLength, BooleanSupplier hashCheck);

  /** Saves the passed checks for the next version, if that is possible. */
  @Override
  default void close() {}
}
