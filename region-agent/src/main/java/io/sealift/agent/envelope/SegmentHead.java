package io.sealift.agent.envelope;

import io.sealift.copy.AttemptId;
import io.sealift.copy.SealId;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.http.ByteRange;
import io.sealift.protocol.SegmentReceipt;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The head of a segment file. It is well formed, but only {@link SegmentOpener} can prove that it
 * is authentic.
 *
 * <p>Immutable; safe for use by many threads. {@code block} is an index within the segment.
 */
public final class SegmentHead {
  private final byte[] bytes;
  private final ByteBuffer view;
  private final SealId sealId;
  private final int blockCount;
  private final long[] offsets;

  private SegmentHead(byte[] bytes, SealId sealId, int blockCount, long[] offsets) {
    this.bytes = bytes;
    this.view = ByteBuffer.wrap(bytes);
    this.sealId = sealId;
    this.blockCount = blockCount;
    this.offsets = offsets;
  }

  /** Takes exactly the bytes before the first block, including the padding. */
  public static SegmentHead parse(byte[] head) throws EnvelopeException {
    byte[] bytes = head.clone();
    SegmentHeadParser parser = new SegmentHeadParser(bytes);
    SealId sealId = parser.header();
    int blockCount = parser.blockCount();
    return new SegmentHead(bytes, sealId, blockCount, parser.offsets(blockCount));
  }

  public int segment() {
    return view.getInt(SegmentHeadParser.SEGMENT_OFFSET);
  }

  /** The salt of the attempt that sealed it. */
  public byte[] salt() {
    return Arrays.copyOfRange(bytes, SegmentFormat.SALT_OFFSET, SegmentFormat.COMMITMENT_OFFSET);
  }

  /** Number of blocks, including zero blocks. */
  public int blockCount() {
    return blockCount;
  }

  public int sealedBlocks() {
    return dataBlocks().cardinality();
  }

  /** The blocks that hold data. */
  public BitSet dataBlocks() {
    BitSet blocks = new BitSet(blockCount);
    for (int block = 0; block < blockCount; block++) {
      blocks.set(block, isSealed(block));
    }
    return blocks;
  }

  /** Whether the block is stored. All other blocks are zero. */
  public boolean isSealed(int block) {
    return bytes[entry(block)] == SegmentFormat.SEALED_BLOCK;
  }

  /**
   * Position of the block's ciphertext in the file. For a zero block, the position of the next
   * stored block.
   */
  public long offset(int block) {
    requireBlock(block);
    return offsets[block];
  }

  /** Length of the block's ciphertext in bytes; 0 for a zero block. */
  public int storedLength(int block) {
    return view.getInt(entry(block)) & SegmentHeadParser.LENGTH_MASK;
  }

  /** Number of bytes before the first block. */
  public int headLength() {
    return bytes.length;
  }

  public long fileLength() {
    return offsets[blockCount];
  }

  /**
   * SHA-256 of header, table and table tag, in hexadecimal digits. Receipts and manifests contain
   * it.
   */
  public String digest() {
    return SegmentFormat.digest(bytes, blockCount);
  }

  /** Returns the receipt of a file with this head that this attempt wrote. */
  public SegmentReceipt receipt(AttemptId attempt) {
    return new SegmentReceipt(
        segment(), attempt, sealedBlocks(), fileLength() - headLength(), fileLength(), digest());
  }

  /** Refuses the head of another segment or content, or of a disk with another geometry. */
  public void requireFits(SealContext context, int segment) throws EnvelopeException {
    SnapshotGeometry geometry = context.geometry();
    byte[] expected = new byte[SegmentFormat.HEADER_LENGTH];
    SegmentFormat.putHeader(ByteBuffer.wrap(expected), context, segment);
    if (!Arrays.equals(expected, 0, expected.length, bytes, 0, expected.length)) {
      throw new EnvelopeException(
          "header is of segment %d of %s with %d blocks, not of segment %d of %s with %d blocks of %d bytes"
              .formatted(
                  segment(),
                  sealId,
                  blockCount,
                  segment,
                  context.sealId(),
                  geometry.blocksIn(segment),
                  geometry.blockSizeBytes()));
    }
    int last = blockCount - 1;
    if (isSealed(last) && storedLength(last) != geometry.blockLength(segment, last)) {
      throw new EnvelopeException("block table: block %d has a wrong length".formatted(last));
    }
  }

  /**
   * Whether this receipt was issued for this head. Otherwise the file of an older attempt, which is
   * authentic, could replace the current one.
   */
  public boolean matches(SegmentReceipt receipt) {
    return receipt.equals(receipt(receipt.attempt()));
  }

  /** The head's own array, not a copy. Only for this package, which must not change it. */
  byte[] bytes() {
    return bytes;
  }

  void copyTag(int block, byte[] target) {
    System.arraycopy(
        bytes, entry(block) + SegmentFormat.ENTRY_TAG_OFFSET, target, 0, SegmentFormat.TAG_LENGTH);
  }

  private int entry(int block) {
    requireBlock(block);
    return SegmentFormat.entryOffset(block);
  }

  private void requireBlock(int block) {
    if (block < 0 || block >= blockCount) {
      throw new IllegalArgumentException("no block %d in segment %d".formatted(block, segment()));
    }
  }

  /** Returns where these blocks are in the file, in as few ranges as possible. */
  public List<ByteRange> rangesOf(BitSet blocks) {
    List<ByteRange> ranges = new ArrayList<>();
    for (int from = blocks.nextSetBit(0); from >= 0; from = blocks.nextSetBit(from)) {
      int to = from;
      // Zero blocks have no bytes in the file, so they do not separate two ranges.
      while (to < blockCount() && (blocks.get(to) || !isSealed(to))) {
        to++;
      }
      ranges.add(new ByteRange(offset(from), to < blockCount() ? offset(to) : fileLength()));
      from = to;
    }
    return ranges;
  }
}
