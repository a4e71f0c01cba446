package io.sealift.blocks.patch;

import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;

/**
 * Encodes the page fingerprints of one block as bytes, for storing and sending. If a patch may also
 * reuse parts of pages, the pages' {@link ContentAnchors} follow the fingerprints.
 */
final class PageFingerprints {
  private PageFingerprints() {}

  /** Returns the encoded length of one block's fingerprints and anchors, in bytes. */
  static int length(SnapshotGeometry geometry, ReuseGranularity reuse) {
    return PageHasher.count(geometry.blockSizeBytes())
        * PageHasher.PRINT_BYTES
        * (reuse == ReuseGranularity.ANY_BYTES ? 2 : 1);
  }

  /**
   * Reads a block of the older version, and returns its encoded page fingerprints. Unreadable pages
   * get no fingerprint.
   *
   * @param plain a scratch buffer of one block's size; the caller must wipe it
   */
  static byte[] of(
      DeltaBase older, long position, byte[] plain, PageHasher pages, ReuseGranularity reuse)
      throws FailureException {
    int length = older.read(position, plain, 0, plain.length);
    int count = PageHasher.count(plain.length);
    byte[] prints =
        new byte[count * PageHasher.PRINT_BYTES * (reuse == ReuseGranularity.ANY_BYTES ? 2 : 1)];
    for (int page = 0; page < count; page++) {
      long fingerprint = pages.fingerprint(plain, length, page * PageHasher.BYTES);
      put(prints, page, fingerprint);
      if (reuse == ReuseGranularity.ANY_BYTES && fingerprint != PageHasher.NONE) {
        put(prints, count + page, ContentAnchors.shortOf(pages, plain, length, page));
      }
    }
    return prints;
  }

  /** Returns the fingerprint or anchor at this index, or 0 beyond the end of the array. */
  static long get(byte[] prints, int index) {
    long value = 0;
    int end = Math.min(prints.length, (index + 1) * PageHasher.PRINT_BYTES);
    for (int at = index * PageHasher.PRINT_BYTES; at < end; at++) {
      value = (value << Byte.SIZE) | Byte.toUnsignedInt(prints[at]);
    }
    return value;
  }

  private static void put(byte[] prints, int index, long value) {
    for (int i = 0; i < PageHasher.PRINT_BYTES; i++) {
      prints[(index + 1) * PageHasher.PRINT_BYTES - 1 - i] = (byte) (value >>> (i * Byte.SIZE));
    }
  }
}
