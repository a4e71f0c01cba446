package io.sealift.disk;

import io.sealift.copy.FailureException;

/** Takes the blocks of one segment, each at most once and in any order. */
@FunctionalInterface
public interface SegmentWriter {
  /** Takes the block at the start of {@code plain}. Must not keep or change the array. */
  void write(int block, byte[] plain, int length) throws FailureException;
}
