package io.sealift.client.format;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import java.util.BitSet;

/**
 * Finds parts of a file that overlap, in formats that allocate whole mebibytes. Such a file is
 * damaged, or turns a few bytes into a huge disk. Takes at most 16 MiB. Confined to one thread.
 */
final class ExtentOverlapDetector {
  static final int MEBIBYTE = 1 << 20;

  /** The highest accepted file offset: twice the largest supported disk size. */
  private static final long MAX_OFFSET = 64L << 40;

  private final BitSet used = new BitSet();

  /** Marks a part as used. Refuses it unless it starts at a whole mebibyte and was unused. */
  void claim(long offset, long length) throws ImageRefusedException {
    refuseIf(
        offset < 0 || offset > MAX_OFFSET || offset % MEBIBYTE != 0,
        "its tables contain a wrong offset");
    int from = (int) (offset / MEBIBYTE);
    int to = (int) ((offset + length + MEBIBYTE - 1) / MEBIBYTE);
    for (int i = from; i < to; i++) {
      refuseIf(used.get(i), "its tables use the same bytes again");
    }
    used.set(from, to);
  }
}
