package io.sealift.protocol.message;

import io.sealift.model.AttemptId;
import io.sealift.model.Hex;

/**
 * Describes one sealed segment file that is durable in its region's store.
 *
 * @param segment the segment's number
 * @param attempt the attempt that wrote the file
 * @param sealedBlocks number of blocks that hold data; the others are zero and not stored
 * @param plainBytes number of plain bytes in these blocks
 * @param storedBytes length of the file, which is compressed and padded
 * @param digest SHA-256 of the segment's head (header and encrypted block table), 64 hexadecimal
 *     digits
 */
public record SegmentReceipt(
    int segment,
    AttemptId attempt,
    int sealedBlocks,
    long plainBytes,
    long storedBytes,
    String digest) {
  /**
   * The largest size in bytes that a receipt may state: twice the largest segment. Without a limit,
   * a hostile region could report sizes whose sum overflows.
   */
  static final long MAX_BYTES = 32L << 30;

  public SegmentReceipt {
    if (segment < 0
        || sealedBlocks < 1
        || plainBytes < 1
        || storedBytes < 1
        || Math.max(plainBytes, storedBytes) > MAX_BYTES) {
      throw new IllegalArgumentException(
          "segment receipt out of range: segment %d, %d blocks, %d bytes plain, %d stored"
              .formatted(segment, sealedBlocks, plainBytes, storedBytes));
    }
    if (!Hex.hasDigits(digest, 64)) {
      throw new IllegalArgumentException("segment digest must be 64 hexadecimal digits");
    }
  }
}
