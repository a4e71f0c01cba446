package io.sealift.blocks.disk;

import io.sealift.model.FailureException;

/** Takes the blocks of one segment, each at most once and in any order. */
@FunctionalInterface
public interface SegmentWriter {
  /** Writes a verified block. The caller reuses the buffer, so the writer must not keep it. */
  void write(CheckedBlock block) throws FailureException;
}
