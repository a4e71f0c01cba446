package io.sealift.delta;

import io.sealift.disk.Blocks;
import io.sealift.protocol.MessageFormatException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * What a receiver asks about some blocks on a slow link, and the format of the answers. It may ask
 * for the fingerprints of the blocks' pages first, and then only for pages that it does not have.
 *
 * <p>A request is the {@link Blocks#bitmap} and then a {@link BitSet} of pages. Without pages, it
 * asks for fingerprints: the answer has 8 bytes for each page. Otherwise the answer is the pages,
 * one after the other, as {@link CompressedBytes}.
 *
 * @param blocks hold data
 * @param pages count from the start of the first block, over these blocks only
 */
public record PartRequest(Blocks blocks, BitSet pages) {
  /** The most plain bytes in one part, unless a single block has more. */
  public static final int MAX_BYTES = 4 << 20;

  public byte[] encode() {
    byte[] bitmap = blocks.bitmap().getBytes(StandardCharsets.US_ASCII);
    byte[] bits = pages.toByteArray();
    return ByteBuffer.allocate(bitmap.length + bits.length).put(bitmap).put(bits).array();
  }

  /**
   * Reads a request. Refuses blocks without data, and too many blocks.
   *
   * @param data the blocks of the segment that hold data
   */
  static PartRequest decode(byte[] request, Blocks data, int maxBytes)
      throws MessageFormatException {
    int digits = Math.min(request.length, data.bitmap().length());
    Blocks blocks = among(data, Arrays.copyOf(request, digits));
    BitSet pages = BitSet.valueOf(Arrays.copyOfRange(request, digits, request.length));
    requireAtMost(maxBytes, blocks);
    if (pages.length() > Pages.count(blocks.bytes())) {
      throw new MessageFormatException("the request names pages outside of its blocks");
    }
    return new PartRequest(blocks, pages);
  }

  static void requireAtMost(int maxBytes, Blocks blocks) throws MessageFormatException {
    if (blocks.count() > 1 && blocks.bytes() > maxBytes) {
      throw new MessageFormatException("a part may have up to %d MiB".formatted(maxBytes >> 20));
    }
  }

  /** Reads a bitmap that may name only some of these blocks. */
  static Blocks among(Blocks data, byte[] bitmap) throws MessageFormatException {
    Blocks blocks =
        Blocks.parse(
            data.geometry(), data.segment(), new String(bitmap, StandardCharsets.US_ASCII));
    if (!blocks.without(data.toBitSet()).isEmpty()) {
      throw new MessageFormatException("the request names blocks without data");
    }
    return blocks;
  }

  /** The longest answer that a sender may give, in bytes. */
  public int maxAnswerBytes() {
    return CompressedBytes.maxLength(Math.toIntExact(blocks.bytes()));
  }

  /** About the length of the answer, if it cannot be compressed. */
  public long plainAnswerBytes() {
    long count = Pages.count(blocks.bytes());
    return pages.isEmpty() ? count * Long.BYTES : blocks.bytes() * pages.cardinality() / count;
  }

  /** Returns the answer. Overwrites {@code plain}, which holds the blocks one after the other. */
  byte[] answer(byte[] plain, Pages fingerprints) {
    if (pages.isEmpty()) {
      ByteBuffer all = ByteBuffer.allocate(Pages.count(plain.length) * Long.BYTES);
      all.asLongBuffer().put(fingerprints.fingerprints(plain, plain.length));
      return all.array();
    }
    int length = 0;
    for (int page : pages.stream().toArray()) {
      System.arraycopy(plain, page * Pages.BYTES, plain, length, lengthOf(page, plain));
      length += lengthOf(page, plain);
    }
    return CompressedBytes.pack(plain, length);
  }

  /** Reads the answer to a request without pages. Empty if it is malformed. */
  Optional<long[]> fingerprints(byte[] answer) {
    long[] fingerprints = new long[Pages.count(blocks.bytes())];
    if (answer.length != fingerprints.length * Long.BYTES) {
      return Optional.empty();
    }
    ByteBuffer.wrap(answer).asLongBuffer().get(fingerprints);
    return Optional.of(fingerprints);
  }

  /** Puts the pages of an answer at their places in {@code plain}. False if it is malformed. */
  boolean unpack(byte[] answer, byte[] plain) {
    byte[] some = new byte[pages.stream().map(page -> lengthOf(page, plain)).sum()];
    if (CompressedBytes.unpack(answer, some) != some.length) {
      return false;
    }
    int from = 0;
    for (int page : pages.stream().toArray()) {
      System.arraycopy(some, from, plain, page * Pages.BYTES, lengthOf(page, plain));
      from += lengthOf(page, plain);
    }
    Arrays.fill(some, (byte) 0);
    return true;
  }

  private static int lengthOf(int page, byte[] plain) {
    return Math.min(Pages.BYTES, plain.length - page * Pages.BYTES);
  }
}
