package io.sealift.blocks.disk;

import io.sealift.model.FailureException;

/** Takes the blocks of one segment, each at most once and in any order. */
@FunctionalInterface
public interface SegmentWriter {
  /** Takes a block. Must not keep its buffer. */
  void write(CheckedBlock block) throws FailureException;
}
