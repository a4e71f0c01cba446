package io.sealift.client.format;

import java.util.BitSet;

/**
 * Detects disk images that work like a zip bomb: their allocation tables point to the same bytes
 * many times, so that a small file expands into a huge disk. No legitimate program writes such
 * tables. Confined to one thread.
 */
final class DiskImageBombGuard {
  private static final int PLACE_BITS = 25;
  private static final int MANY_PARTS = 1_000;
  private static final int TIMES = 8;

  // The multiplier of Knuth's hash. It scatters sector-aligned offsets over compressedPlaces.
  private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

  private final long fileBytes;
  private long plainBytes;
  private long compressedParts;
  // One bit per hashed offset of a compressed cluster. The bit count estimates the number of
  // distinct offsets.
  private final BitSet compressedPlaces = new BitSet();

  DiskImageBombGuard(long fileBytes) {
    this.fileBytes = fileBytes;
  }

  /**
   * Records that a table entry points to {@code length} uncompressed bytes of the file. {@link
   * #requireDistinct} fails if their sum exceeds the file's size.
   */
  void plain(long length) {
    plainBytes += length;
  }

  /**
   * Records that a table entry points to a compressed qcow2 cluster or VMDK grain at this file
   * offset, so that {@link #requireDistinct} can detect repeated offsets.
   */
  void compressed(long offset) {
    compressedParts++;
    compressedPlaces.set((int) ((offset * SPREAD) >>> (Long.SIZE - PLACE_BITS)));
  }

  /**
   * Refuses an image in which many table entries point to the same bytes of the file. Like a zip
   * bomb, such a small file would expand into a huge disk.
   */
  void requireDistinct() throws ImageRefusedException {
    if (plainBytes > fileBytes
        || (compressedParts > MANY_PARTS
            && compressedPlaces.cardinality() < compressedParts / TIMES)) {
      throw new ImageRefusedException("its tables use the same bytes again and again");
    }
  }
}
