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
 * for the fingerprints of the blocks' pages first, then for the anchors of the pages that it has
 * not found, and last for the pages that it does not have.
 *
 * <p>A request is a letter for its kind, the {@link Blocks#bitmap}, and a {@link BitSet} of pages.
 *
 * @param blocks hold data
 * @param pages count from the start of the first block, over these blocks only
 */
public record PartRequest(Kind kind, Blocks blocks, BitSet pages) {
  /** The most plain bytes in one part, unless a single block has more. */
  public static final int MAX_BYTES = 4 << 20;

  /** What the answer contains for each named page. */
  public enum Kind {
    /** 8 bytes, see {@link Pages}. */
    FINGERPRINTS,
    /** 8 bytes, see {@link Anchors}. */
    ANCHORS,
    /** The page. All of them together are {@link CompressedBytes}. */
    PAGES;

    private byte letter() {
      return (byte) name().charAt(0);
    }
  }

  public byte[] encode() {
    byte[] bitmap = blocks.bitmap().getBytes(StandardCharsets.US_ASCII);
    byte[] bits = pages.toByteArray();
    ByteBuffer all = ByteBuffer.allocate(1 + bitmap.length + bits.length);
    return all.put(kind.letter()).put(bitmap).put(bits).array();
  }

  /**
   * Reads a request. Refuses blocks without data, and too many blocks.
   *
   * @param data the blocks of the segment that hold data
   */
  static PartRequest decode(byte[] request, Blocks data, int maxBytes)
      throws MessageFormatException {
    Kind kind =
        Arrays.stream(Kind.values())
            .filter(each -> request.length > 0 && each.letter() == request[0])
            .findFirst()
            .orElseThrow(() -> new MessageFormatException("the request has an unknown kind"));
    int end = Math.min(request.length, 1 + data.bitmap().length());
    Blocks blocks = among(data, Arrays.copyOfRange(request, 1, end));
    BitSet pages = BitSet.valueOf(Arrays.copyOfRange(request, end, request.length));
    requireAtMost(maxBytes, blocks);
    if (pages.length() > Pages.count(blocks.bytes())) {
      throw new MessageFormatException("the request names pages outside of its blocks");
    }
    return new PartRequest(kind, blocks, pages);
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
    return Math.min(
        blocks.bytes(),
        (long) pages.cardinality() * (kind == Kind.PAGES ? Pages.BYTES : Long.BYTES));
  }

  /** Returns the answer. Overwrites {@code plain}, which holds the blocks one after the other. */
  byte[] answer(byte[] plain, Pages fingerprints) {
    if (kind != Kind.PAGES) {
      ByteBuffer all = ByteBuffer.allocate(pages.cardinality() * Long.BYTES);
      for (int page : pages.stream().toArray()) {
        all.putLong(
            kind == Kind.ANCHORS
                ? Anchors.of(fingerprints, plain, plain.length, page)
                : fingerprints.fingerprint(plain, plain.length, page));
      }
      return all.array();
    }
    int length = 0;
    for (int page : pages.stream().toArray()) {
      System.arraycopy(
          plain, page * Pages.BYTES, plain, length, Pages.lengthOf(page, plain.length));
      length += Pages.lengthOf(page, plain.length);
    }
    return CompressedBytes.pack(plain, length);
  }

  /** Reads the fingerprints or anchors of an answer. Empty if it is malformed. */
  Optional<long[]> numbers(byte[] answer) {
    long[] numbers = new long[pages.cardinality()];
    if (answer.length != numbers.length * Long.BYTES) {
      return Optional.empty();
    }
    ByteBuffer.wrap(answer).asLongBuffer().get(numbers);
    return Optional.of(numbers);
  }

  /** Whether one of the named pages is in this range of the part's bytes. */
  boolean needs(int from, int length) {
    return !pages.get(from / Pages.BYTES, Pages.count(from + length)).isEmpty();
  }

  /** Puts the pages of an answer at their places in {@code plain}. False if it is malformed. */
  boolean unpack(byte[] answer, byte[] plain) {
    byte[] some = new byte[pages.stream().map(page -> Pages.lengthOf(page, plain.length)).sum()];
    if (CompressedBytes.unpack(answer, some) != some.length) {
      return false;
    }
    int from = 0;
    for (int page : pages.stream().toArray()) {
      System.arraycopy(some, from, plain, page * Pages.BYTES, Pages.lengthOf(page, plain.length));
      from += Pages.lengthOf(page, plain.length);
    }
    Arrays.fill(some, (byte) 0);
    return true;
  }
}
