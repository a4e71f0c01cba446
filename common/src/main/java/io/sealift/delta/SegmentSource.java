package io.sealift.delta;

import io.sealift.copy.FailureException;
import io.sealift.disk.Blocks;
import java.util.Optional;

/**
 * One connection of a receiver to the sender of a segment. All that it returns is authentic.
 * Confined to one thread.
 */
public interface SegmentSource {
  /** Asks without waiting. Answers must be read in the order of their requests, before a fetch. */
  Answer ask(PartRequest request) throws FailureException;

  /**
   * Gets blocks unchanged, at least one. Returns how many nanoseconds the last of them took, from
   * its first byte to its last one.
   */
  long fetch(Blocks blocks, Arrivals arrivals) throws FailureException;

  /** An answer that may still be on its way. */
  @FunctionalInterface
  interface Answer {
    /** Waits for it. Empty if the sender can only send the blocks unchanged. */
    Optional<byte[]> read() throws FailureException;
  }

  /** Takes blocks that have arrived. */
  @FunctionalInterface
  interface Arrivals {
    /** Opens and stores a block. If opening fails, nothing is stored. */
    void accept(int block, Opening opening) throws FailureException;
  }

  /** Opens one block that has arrived. */
  @FunctionalInterface
  interface Opening {
    void into(byte[] plain) throws FailureException;
  }
}
