package io.sealift.protocol.message;

import java.util.BitSet;
import java.util.HexFormat;

/**
 * The HTTP header {@code Sealift-Blocks}: some blocks of a segment, as a bitmap in hexadecimal
 * digits. Bit 7 of the first byte is block 0. There are as many bytes as the segment's blocks need,
 * and unused bits are 0.
 *
 * <p>Example: {@code 8040} means blocks 0 and 9 of 10.
 */
public final class BlockBitmap {
  public static final String HEADER = "Sealift-Blocks";

  private BlockBitmap() {}

  public static String format(BitSet blocks, int blockCount) {
    byte[] bytes = new byte[bytesFor(blockCount)];
    blocks.stream().forEach(block -> bytes[block / 8] |= (byte) (0x80 >>> (block % 8)));
    return HexFormat.of().formatHex(bytes);
  }

  /**
   * Parses a bitmap, which must name at least one block of the segment.
   *
   * @throws MessageFormatException if the text has the wrong length or form, names no block, or
   *     names a block outside the segment
   */
  public static BitSet parse(String text, int blockCount) throws MessageFormatException {
    int expectedBytes = bytesFor(blockCount);
    if (!text.matches("[0-9a-fA-F]{%d}".formatted(2 * expectedBytes))) {
      throw new MessageFormatException(
          "the bitmap of blocks must have %d hexadecimal digits".formatted(2 * expectedBytes));
    }
    BitSet blocks = toBitSet(text);
    if (blocks.isEmpty() || blocks.length() > blockCount) {
      throw new MessageFormatException("the bitmap of blocks must name blocks of the segment");
    }
    return blocks;
  }

  static BitSet toBitSet(String text) {
    byte[] bytes = HexFormat.of().parseHex(text);
    BitSet bits = new BitSet(8 * bytes.length);
    for (int bit = 0; bit < 8 * bytes.length; bit++) {
      bits.set(bit, (bytes[bit / 8] & (0x80 >>> (bit % 8))) != 0);
    }
    return bits;
  }

  public static int bytesFor(int blockCount) {
    return (blockCount + 7) / 8;
  }
}
