package io.sealift.client.format;

import java.util.BitSet;

/**
 * Detects disk images that work like a zip bomb: their allocation tables point to the same bytes
 * many times, so that a small file expands into a huge disk. No legitimate program writes such
 * tables. Confined to one thread.
 */
final class DiskImageBombGuard {
  private static final int HASH_BITS = 25;
  private static final int COMPRESSED_COUNT_THRESHOLD = 1_000;
  private static final int MAX_REUSE_FACTOR = 8;

  // The multiplier of Knuth's hash. It scatters sector-aligned offsets over compressedPlaces.
  private static final long HASH_MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;

  private final long fileBytes;
  private long uncompressedBytes;
  private long compressedCount;
  // One bit per hashed offset of a compressed cluster. The bit count estimates the number of
  // distinct offsets.
  private final BitSet offsetHashes = new BitSet();

  DiskImageBombGuard(long fileBytes) {
    this.fileBytes = fileBytes;
  }

  /**
   * Records that a table entry points to {@code length} uncompressed bytes of the file. {@link
   * #requireDistinct} fails if their sum exceeds the file's size.
   */
  void recordUncompressed(long length) {
    uncompressedBytes += length;
  }

  /**
   * Records that a table entry points to a compressed qcow2 cluster or VMDK grain at this file
   * offset, so that {@link #requireDistinct} can detect repeated offsets.
   */
  void recordCompressed(long offset) {
    compressedCount++;
    offsetHashes.set((int) ((offset * HASH_MULTIPLIER) >>> (Long.SIZE - HASH_BITS)));
  }

  /**
   * Refuses an image in which many table entries point to the same bytes of the file. Like a zip
   * bomb, such a small file would expand into a huge disk.
   */
  void requireDistinct() throws ImageRefusedException {
    if (uncompressedBytes > fileBytes
        || (compressedCount > COMPRESSED_COUNT_THRESHOLD
            && offsetHashes.cardinality() < compressedCount / MAX_REUSE_FACTOR)) {
      throw new ImageRefusedException("its tables use the same bytes again and again");
    }
  }
}
