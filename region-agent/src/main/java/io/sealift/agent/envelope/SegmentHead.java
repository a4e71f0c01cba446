package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.AttemptId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.Hashes;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.security.cipher.BlockHash;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The decrypted block table of a segment file. It is authentic, but any holder of the data key can
 * write one. So its hashes must still be checked against the disk digest.
 *
 * <p>Immutable; safe for use by many threads. {@code block} is an index within the segment.
 */
public final class SegmentHead {
  private final byte[] table;
  private final String digest;
  private final BlockHashes hashes;

  /** The start of each block's frame, followed by the start of the padding. */
  private final long[] offsets;

  /**
   * Parses and validates the decrypted block table of a segment file.
   *
   * @param head the start of the file, with the same table encrypted
   */
  SegmentHead(SnapshotGeometry geometry, int segment, byte[] head, byte[] table)
      throws EnvelopeException {
    this.table = table;
    this.digest = Hashes.sha256Hex(head);
    this.offsets = new long[geometry.blocksIn(segment) + 1];
    offsets[0] = head.length;
    BitSet dataBlocks = new BitSet();
    ByteArrayOutputStream hashBytes = new ByteArrayOutputStream();
    for (int block = 0; block < geometry.blocksIn(segment); block++) {
      int entryOffset = block * SegmentFormat.ENTRY_LENGTH;
      int length = ByteBuffer.wrap(table).getInt(entryOffset);
      if (length < 0 || length > geometry.blockLength(segment, block)) {
        throw new EnvelopeException("block table: block %d has a wrong length".formatted(block));
      }
      offsets[block + 1] = offsets[block] + length;
      if (length > 0) {
        dataBlocks.set(block);
        hashBytes.write(table, entryOffset + SegmentFormat.ENTRY_HASH_OFFSET, BlockHash.LENGTH);
      }
    }
    if (dataBlocks.isEmpty()) {
      throw new EnvelopeException("block table: no block holds data");
    }
    this.hashes =
        new BlockHashes(new BlockSet(geometry, segment, dataBlocks), hashBytes.toByteArray());
  }

  /** The blocks that hold data, and their hashes. All other blocks are zero. */
  public BlockHashes hashes() {
    return hashes;
  }

  /**
   * Returns the file offset of the block's frame. An all-zero block has no frame, so the next
   * frame's offset is returned.
   */
  public long offset(int block) {
    return offsets[block];
  }

  /** Length of the block's frame in bytes; 0 for a zero block. */
  public int storedLength(int block) {
    return (int) (offsets[block + 1] - offsets[block]);
  }

  /** Position of the padding in the file. It is the file's length if there is none. */
  public long paddingOffset() {
    return offsets[offsets.length - 1];
  }

  public long fileLength() {
    return offsets[0] + SegmentFormat.paddedLength(hashes.blocks(), paddingOffset() - offsets[0]);
  }

  /**
   * Returns the {@link SegmentReceipt} (sizes and digest) that describes this segment file, as
   * written by the given attempt.
   */
  public SegmentReceipt receipt(AttemptId attempt) {
    BlockSet blocks = hashes.blocks();
    return new SegmentReceipt(
        blocks.segment(), attempt, blocks.count(), blocks.bytes(), fileLength(), digest);
  }

  /**
   * Whether the sizes and digest in the {@link SegmentReceipt} are those of this segment file.
   * Without this check, the file of an older attempt, which is authentic, could replace the current
   * one.
   */
  public boolean matches(SegmentReceipt receipt) {
    return receipt.equals(receipt(receipt.attempt()));
  }

  byte[] tag(int block) {
    int tagOffset = block * SegmentFormat.ENTRY_LENGTH + SegmentFormat.ENTRY_TAG_OFFSET;
    return Arrays.copyOfRange(table, tagOffset, tagOffset + SegmentFormat.TAG_LENGTH);
  }

  /** Returns where these blocks are in the file, in as few ranges as possible. */
  public List<ByteRange> rangesOf(BitSet blocks) {
    List<ByteRange> ranges = new ArrayList<>();
    for (int from = blocks.nextSetBit(0); from >= 0; from = blocks.nextSetBit(from)) {
      int to = from;
      // Zero blocks have no bytes in the file, so they do not separate two ranges.
      while (to < offsets.length - 1 && (blocks.get(to) || storedLength(to) == 0)) {
        to++;
      }
      ranges.add(new ByteRange(offsets[from], offsets[to]));
      from = to;
    }
    return ranges;
  }
}
