package io.sealift.blocks.disk;

import io.sealift.model.FailureException;

/**
 * The destination for the verified blocks of one segment. Callers write each block at most once, in
 * any order.
 */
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
