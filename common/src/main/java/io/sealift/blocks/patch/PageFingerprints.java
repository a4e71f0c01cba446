package io.sealift.blocks.patch;

import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;

/**
 * Encodes the page fingerprints of one block as bytes, for storing and sending. If a patch may also
 * reuse parts of pages, the pages' {@link ContentAnchors} follow the fingerprints.
 */
public final class PageFingerprints {
  private PageFingerprints() {}

  /** Returns the encoded length of one block's fingerprints and anchors, in bytes. */
  public static int length(SnapshotGeometry geometry, ReuseGranularity reuse) {
    return PageHasher.pageCount(geometry.blockSizeBytes())
        * PageHasher.FINGERPRINT_BYTES
        * (reuse == ReuseGranularity.ANY_BYTES ? 2 : 1);
  }

  /**
   * Reads a block of the older version, and returns its encoded page fingerprints. Unreadable pages
   * get no fingerprint.
   *
   * @param plain a scratch buffer of one block's size; the caller must wipe it
   */
  static byte[] of(
      DeltaBase base, long position, byte[] plain, PageHasher hasher, ReuseGranularity reuse)
      throws FailureException {
    return of(plain, base.read(position, plain, 0, plain.length), hasher, reuse);
  }

  /**
   * Returns the encoded page fingerprints of a block with {@code length} bytes.
   *
   * @param plain starts with the block, and has the size of a whole block
   */
  public static byte[] of(byte[] plain, int length, PageHasher hasher, ReuseGranularity reuse) {
    int pageCount = PageHasher.pageCount(plain.length);
    byte[] fingerprints =
        new byte
            [pageCount
                * PageHasher.FINGERPRINT_BYTES
                * (reuse == ReuseGranularity.ANY_BYTES ? 2 : 1)];
    for (int page = 0; page < pageCount; page++) {
      long fingerprint = hasher.fingerprint(plain, length, page * PageHasher.PAGE_BYTES);
      put(fingerprints, page, fingerprint);
      if (reuse == ReuseGranularity.ANY_BYTES && fingerprint != PageHasher.NONE) {
        put(
            fingerprints,
            pageCount + page,
            ContentAnchors.truncatedOf(hasher, plain, length, page));
      }
    }
    return fingerprints;
  }

  /** Returns the fingerprint or anchor at this index, or 0 beyond the end of the array. */
  static long get(byte[] fingerprints, int index) {
    long value = 0;
    int end = Math.min(fingerprints.length, (index + 1) * PageHasher.FINGERPRINT_BYTES);
    for (int position = index * PageHasher.FINGERPRINT_BYTES; position < end; position++) {
      value = (value << Byte.SIZE) | Byte.toUnsignedInt(fingerprints[position]);
    }
    return value;
  }

  static void put(byte[] fingerprints, int index, long value) {
    for (int i = 0; i < PageHasher.FINGERPRINT_BYTES; i++) {
      fingerprints[(index + 1) * PageHasher.FINGERPRINT_BYTES - 1 - i] =
          (byte) (value >>> (i * Byte.SIZE));
    }
  }
}
