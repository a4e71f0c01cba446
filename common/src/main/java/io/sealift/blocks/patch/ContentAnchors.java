package io.sealift.blocks.patch;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Finds a page again after its bytes have moved by any distance, as they do in squashfs.
 *
 * <p>A page's anchor is the offset at which a hash of the next 8 bytes is smallest. It depends only
 * on the content, so two overlapping pages have the same anchor in at least two of three cases.
 * Unlike with the rolling checksum of rsync, only one place of each page is looked up, so one index
 * of the older version serves all segments.
 *
 * <p>An anchor is a long: the upper bits of the hash of the {@value #ANCHOR_BYTES} bytes at that
 * place, and 12 bits for the place in the page.
 */
final class ContentAnchors {
  /** The value for a page that is too short to have an anchor. */
  static final long NONE = 0;

  /**
   * The number of bytes that an anchor hashes. Shorter sequences often match in unrelated programs,
   * and each match costs the read of a block.
   */
  private static final int ANCHOR_BYTES = 64;

  private static final long OFFSET_MASK = PageHasher.PAGE_BYTES - 1;

  /**
   * The multiplier for Fibonacci hashing: 2^64 divided by the golden ratio. The upper bits of the
   * product depend on all bits of the input.
   */
  static final long HASH_MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private ContentAnchors() {}

  /**
   * Returns the anchor of the given page in {@code plain}, which holds {@code length} valid bytes.
   */
  static long of(PageHasher hasher, byte[] plain, int length, int page) {
    int start = page * PageHasher.PAGE_BYTES;
    int lastOffset = Math.min(length, start + PageHasher.PAGE_BYTES) - ANCHOR_BYTES;
    long minHash = Long.MAX_VALUE;
    int anchorOffset = start;
    for (int position = start; position <= lastOffset; position++) {
      long hash = (long) LONGS.get(plain, position) * HASH_MULTIPLIER;
      if (hash < minHash) {
        minHash = hash;
        anchorOffset = position;
      }
    }
    return lastOffset < start
        ? NONE
        : (hasher.hash(plain, anchorOffset, ANCHOR_BYTES) & ~OFFSET_MASK) | (anchorOffset - start);
  }

  /**
   * Returns the anchor of one page, with its hash truncated so that the anchor fits into {@link
   * PageHasher#FINGERPRINT_BYTES} bytes.
   */
  static long truncatedOf(PageHasher hasher, byte[] plain, int length, int page) {
    long anchor = of(hasher, plain, length, page);
    return ((anchor >>> (Long.SIZE - PageHasher.FINGERPRINT_BYTES * Byte.SIZE)) & ~OFFSET_MASK)
        | offset(anchor);
  }

  /**
   * Returns the anchor's lookup key. It omits the anchor's offset in the page, so that moved bytes
   * keep the same key.
   */
  static long key(long anchor) {
    return (anchor >>> Long.bitCount(OFFSET_MASK)) * HASH_MULTIPLIER;
  }

  /** Returns the anchor's place in its page, in bytes. */
  static int offset(long anchor) {
    return (int) (anchor & OFFSET_MASK);
  }
}
