package io.sealift.blocks.disk;

import io.sealift.model.FailureException;

/** Takes the blocks of one segment, each at most once and in any order. */
@FunctionalInterface
public interface SegmentWriter {
  /**
   * Writes a verified block. The caller reuses the buffer, so the writer must not keep it.
   *
   * @throws FailureException if the block cannot be written, for example with {@code NO_SPACE} if
   *     the store is full
   */
  void write(VerifiedBlockBuffer block) throws FailureException;
}
