package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.CheckedBlock;
import io.sealift.model.FailureException;

/**
 * One connection of a receiver to the sender of a segment. All that it returns comes from the
 * sender, but is not checked against the digest yet. Confined to one thread.
 */
@FunctionalInterface
public interface SegmentSource {

  /**
   * Fetches one or more whole blocks in their stored form. Returns how fast they have arrived.
   *
   * @throws FailureException if the connection fails, the sender refuses, or {@code arrivals}
   *     rejects a block
   */
  LinkSpeedEstimator.Sample fetch(BlockSet blocks, BlockConsumer arrivals) throws FailureException;

  /** Takes blocks that have arrived. */
  @FunctionalInterface
  interface BlockConsumer {
    /**
     * Opens, checks and stores a block. If that fails, nothing is stored.
     *
     * @throws FailureException with {@code DIGEST_MISMATCH} if the block does not match its hash,
     *     or with the code of the failed read or write
     */
    void accept(int block, CheckedBlock.FrameReader frame) throws FailureException;
  }
}
