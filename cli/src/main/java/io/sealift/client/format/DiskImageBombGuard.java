package io.sealift.client.format;

import java.util.BitSet;

/**
 * Counts the bytes that a disk image's tables refer to. No real program writes tables that refer to
 * the same bytes again and again. Such tables would turn a small file into a huge disk. Confined to
 * one thread.
 */
final class DiskImageBombGuard {
  private static final int PLACE_BITS = 25;
  private static final int MANY_PARTS = 1_000;
  private static final int TIMES = 8;

  // Spreads offsets that are multiples of a sector (Knuth's multiplicative hashing).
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

  /** Counts bytes that the file stores uncompressed. */
  void plain(long length) {
    plainBytes += length;
  }

  /** Counts a compressed cluster or grain at this file offset. */
  void compressed(long offset) {
    compressedParts++;
    compressedPlaces.set((int) ((offset * SPREAD) >>> (Long.SIZE - PLACE_BITS)));
  }

  /** Refuses an image if its tables refer to the same bytes too often. */
  void requireDistinct() throws ImageRefusedException {
    if (plainBytes > fileBytes
        || (compressedParts > MANY_PARTS
            && compressedPlaces.cardinality() < compressedParts / TIMES)) {
      throw new ImageRefusedException("its tables use the same bytes again and again");
    }
  }
}
