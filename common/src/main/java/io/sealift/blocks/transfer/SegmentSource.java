package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.model.FailureException;

/**
 * A receiver's connection to the sender of a segment. The data that it returns is authenticated,
 * but not yet verified against the digest. Confined to one thread.
 */
@FunctionalInterface
public interface SegmentSource {

  /**
   * Fetches one or more whole blocks in their stored form. Returns how fast they have arrived.
   *
   * @throws FailureException if the connection fails, the sender refuses, or {@code consumer}
   *     rejects a block
   */
  LinkSpeedEstimator.Sample fetch(BlockSet blocks, BlockConsumer consumer) throws FailureException;

  /** The callback to which {@link #fetch} passes each received block. */
  @FunctionalInterface
  interface BlockConsumer {
    /**
     * Decrypts, verifies and stores a block. If any step fails, nothing is stored.
     *
     * @throws FailureException with {@code DIGEST_MISMATCH} if the block does not match its hash,
     *     or with the code of the failed read or write
     */
    void accept(int block, VerifiedBlockBuffer.FrameReader frame) throws FailureException;
  }
}
