package io.sealift.agent.envelope;

import io.sealift.cipher.AeadCipher;
import io.sealift.cipher.AeadEngine;
import io.sealift.copy.AttemptId;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.protocol.SegmentReceipt;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Seals the blocks of one segment for one attempt, and creates the head of its file when all are
 * sealed.
 *
 * <p>Each sealer needs a new random salt, created by the process that seals. Nonces are block
 * numbers, so a second sealer with the same salt would use nonces twice. For the same reason, each
 * block is sealed at most once. An attempt that must seal a block again starts over with a new
 * sealer.
 *
 * <p>Blocks that are never sealed are zero blocks. No large memory is allocated per block. Used by
 * one thread at a time.
 */
public final class SegmentSealer implements AutoCloseable {
  private final SnapshotGeometry geometry;
  private final int segment;
  private final int blockCount;
  private final SegmentKey key;
  private final byte[] head;
  private final CRC32C checksum = new CRC32C();
  private final BitSet started = new BitSet();
  private int sealedBlocks;
  private long plainBytes;
  private boolean finished;

  /** {@code salt} must be 32 new random bytes. */
  public SegmentSealer(DataKey dataKey, SealContext context, int segment, byte[] salt) {
    this(dataKey, context, segment, salt, AeadEngine.best());
  }

  SegmentSealer(DataKey dataKey, SealContext context, int segment, byte[] salt, AeadEngine engine) {
    if (salt.length != SegmentFormat.SALT_LENGTH) {
      throw new IllegalArgumentException("segment salt must have 32 bytes: " + salt.length);
    }
    this.geometry = context.geometry();
    this.segment = segment;
    this.blockCount = geometry.blocksIn(segment);
    this.key = new SegmentKey(dataKey, context, segment, salt, engine);
    this.head = new byte[SegmentFormat.headLength(blockCount)];
    ByteBuffer start = ByteBuffer.wrap(head);
    SegmentFormat.putHeader(start, context, segment);
    start.put(salt).put(key.commitment());
  }

  /** Number of bytes before the first block's ciphertext in this segment's file. */
  public static int headLength(SnapshotGeometry geometry, int segment) {
    return SegmentFormat.headLength(geometry.blocksIn(segment));
  }

  /**
   * Seals one block. The ciphertext is as long as the plain text. The two ranges must not overlap.
   *
   * @param block index within the segment, which was not used before
   * @param length must be the block's length in the disk's geometry
   */
  public int seal(int block, byte[] plain, int offset, int length, byte[] out, int outOffset) {
    if (finished || started.get(block)) {
      throw new IllegalStateException(
          "cannot seal block %d of segment %d again".formatted(block, segment));
    }
    if (length != geometry.blockLength(segment, block)) {
      throw new IllegalArgumentException(
          "block %d of segment %d has no %d bytes".formatted(block, segment, length));
    }
    // Counted before the cipher runs: even if sealing fails, this nonce must not be used again.
    started.set(block);
    Objects.checkFromIndexSize(offset, length, plain.length);
    Objects.checkFromIndexSize(outOffset, length, out.length);
    AeadCipher cipher = key.forBlock(block, length);
    cipher.seal(plain, offset, length, out, outOffset);
    checksum.reset();
    checksum.update(out, outOffset, length);
    int entry = SegmentFormat.entryOffset(block);
    ByteBuffer.wrap(head)
        .putInt(entry, SegmentFormat.SEALED_BLOCK << 24 | length)
        .putInt(entry + SegmentFormat.ENTRY_CRC_OFFSET, (int) checksum.getValue());
    cipher.copyTag(head, entry + SegmentFormat.ENTRY_TAG_OFFSET);
    sealedBlocks++;
    plainBytes += length;
    return length;
  }

  /**
   * Position in the file of the next block's ciphertext, if blocks are sealed in ascending order.
   * After the last block, this is the length of the file.
   */
  public long nextOffset() {
    return head.length + plainBytes;
  }

  /** Number of blocks sealed so far. A segment without sealed blocks has no file. */
  public int sealedBlocks() {
    return sealedBlocks;
  }

  /**
   * Ends the segment. Returns header, table, table tag and padding, which belong at the start of
   * the file.
   */
  public byte[] finishHead() {
    if (sealedBlocks == 0) {
      throw new IllegalStateException(
          "segment %d holds no data and has no file".formatted(segment));
    }
    if (!finished) {
      finished = true;
      key.sealTable(head, SegmentFormat.tableEnd(blockCount));
    }
    return head.clone();
  }

  /** Returns the receipt of the file. Allowed only after {@link #finishHead}. */
  public SegmentReceipt receipt(AttemptId attempt) {
    if (!finished) {
      throw new IllegalStateException("segment %d is not finished".formatted(segment));
    }
    String digest = SegmentFormat.digest(head, blockCount);
    return new SegmentReceipt(segment, attempt, sealedBlocks, plainBytes, nextOffset(), digest);
  }

  @Override
  public void close() {
    finished = true;
    key.close();
  }
}
