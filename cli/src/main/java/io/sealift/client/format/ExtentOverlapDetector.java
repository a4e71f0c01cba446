package io.sealift.client.format;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import java.util.BitSet;

/**
 * Detects overlapping extents in image formats that allocate in units of 1 MiB. Overlaps indicate a
 * corrupt file or a decompression bomb. Uses at most 16 MiB of memory. Not thread-safe.
 */
final class ExtentOverlapDetector {
  static final int MEBIBYTE = 1 << 20;

  /** The highest accepted file offset: twice the largest supported disk size. */
  private static final long MAX_OFFSET = 64L << 40;

  private final BitSet used = new BitSet();

  /**
   * Marks a byte range of the file as used. Throws if the range is not aligned to 1 MiB, or
   * overlaps a used range.
   */
  void claim(long offset, long length) throws ImageRefusedException {
    refuseIf(
        offset < 0 || offset > MAX_OFFSET || offset % MEBIBYTE != 0,
        "its tables contain a wrong offset");
    int from = (int) (offset / MEBIBYTE);
    int to = (int) Math.ceilDiv(offset + length, MEBIBYTE);
    for (int i = from; i < to; i++) {
      refuseIf(used.get(i), "its tables use the same bytes again");
    }
    used.set(from, to);
  }
}
