package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.AttemptId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import io.sealift.security.signature.Hashes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;

/**
 * Seals the blocks of one segment for one attempt, and creates the head and the padding of its file
 * when all are sealed.
 *
 * <p>Each sealer needs a new random salt, created by the process that seals. Nonces are block
 * numbers, so a second sealer with the same salt would use nonces twice. For the same reason, each
 * block is sealed at most once. An attempt that must seal a block again starts over with a new
 * sealer.
 *
 * <p>No large memory is allocated per block. Used by one thread at a time.
 */
public final class SegmentEncryptor implements AutoCloseable {
  private final BlockHashes hashes;
  private final BlockSet blocks;
  private final SegmentCipher key;
  private final byte[] head;
  private final byte[] table;
  private final BitSet unsealed;
  private final BitSet noted = new BitSet();
  private long frameBytes;
  private boolean finished;

  /** The bytes of a segment file before its frames and after them. */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  public record HeadAndPadding(byte[] head, byte[] padding, SegmentReceipt receipt) {}

  /**
   * Creates a sealer for the blocks listed in {@code hashes}, which must not be empty.
   *
   * @param salt 32 new random bytes
   */
  public SegmentEncryptor(DataKey dataKey, SealContext context, BlockHashes hashes, byte[] salt) {
    this(dataKey, context, hashes, salt, AeadEngine.best());
  }

  SegmentEncryptor(
      DataKey dataKey, SealContext context, BlockHashes hashes, byte[] salt, AeadEngine engine) {
    if (salt.length != SegmentFormat.SALT_LENGTH) {
      throw new IllegalArgumentException("segment salt must have 32 bytes: " + salt.length);
    }
    this.hashes = hashes;
    this.blocks = hashes.blocks();
    this.unsealed = blocks.toBitSet();
    int segment = blocks.segment();
    this.key = new SegmentCipher(dataKey, context, segment, salt, engine);
    this.head = new byte[headLength(context.geometry(), segment)];
    this.table = new byte[context.geometry().blocksIn(segment) * SegmentFormat.ENTRY_LENGTH];
    ByteBuffer start = ByteBuffer.wrap(head);
    SegmentFormat.putHeader(start, context, segment);
    start.put(salt).put(key.commitment());
  }

  /** Number of bytes before the first frame in this segment's file. */
  public static int headLength(SnapshotGeometry geometry, int segment) {
    return SegmentFormat.headLength(geometry.blocksIn(segment));
  }

  /**
   * Encrypts one block's frame from {@code frame} into {@code ciphertext}. Both arrays are used
   * from offset 0.
   *
   * @param block the block's index within the segment; each block may be sealed only once
   * @param length the length of both frame and ciphertext, between 1 and the block's length
   */
  public void seal(int block, byte[] frame, int length, byte[] ciphertext) {
    if (finished || !unsealed.get(block)) {
      throw new IllegalStateException(
          "cannot seal block %d of segment %d: it is sealed, or holds no data"
              .formatted(block, blocks.segment()));
    }
    if (length < 1 || length > blocks.length(block)) {
      throw new IllegalArgumentException(
          "block %d of segment %d cannot have %d bytes".formatted(block, blocks.segment(), length));
    }
    Objects.checkFromIndexSize(0, length, Math.min(frame.length, ciphertext.length));
    // Mark the block as sealed before the cipher runs: even if sealing fails, this nonce must not
    // be used again.
    unsealed.clear(block);
    AeadCipher cipher = key.forBlock(block, length);
    cipher.seal(frame, 0, length, ciphertext, 0);
    int entry = block * SegmentFormat.ENTRY_LENGTH;
    ByteBuffer.wrap(table)
        .putInt(entry, length)
        .put(entry + SegmentFormat.ENTRY_HASH_OFFSET, hashes.of(block));
    cipher.copyTag(table, entry + SegmentFormat.ENTRY_TAG_OFFSET);
    frameBytes += length;
  }

  /**
   * Returns the file's first bytes: header, salt and key commitment. {@link PartialSegmentHead}
   * needs them to recover an unfinished file.
   */
  public byte[] start() {
    return Arrays.copyOf(head, SegmentFormat.TABLE_OFFSET);
  }

  /**
   * Returns the {@linkplain PartialSegmentHead recovery record} that keeps a sealed block readable
   * if the file is never finished. May be called only once per block.
   */
  public byte[] note(int block, long receivedBytes) {
    if (noted.get(block)) {
      throw new IllegalStateException("block %d has a note".formatted(block));
    }
    noted.set(block);
    ByteBuffer note = ByteBuffer.allocate(PartialSegmentHead.NOTE_LENGTH);
    note.put(table, block * SegmentFormat.ENTRY_LENGTH, SegmentFormat.ENTRY_HASH_OFFSET)
        .putLong(receivedBytes);
    byte[] sealed = new byte[note.capacity() + SegmentFormat.TAG_LENGTH];
    AeadCipher cipher = key.forNote(block);
    cipher.seal(note.array(), 0, note.capacity(), sealed, 0);
    cipher.copyTag(sealed, note.capacity());
    return sealed;
  }

  /**
   * Seals the block table, and returns the bytes to write before and after the frames. Call it
   * once, after all blocks are sealed.
   */
  public HeadAndPadding finish(AttemptId attempt) {
    if (finished || !unsealed.isEmpty()) {
      throw new IllegalStateException(
          "segment %d lacks blocks, or is finished".formatted(blocks.segment()));
    }
    finished = true;
    key.sealTable(table, head);
    long padded = SegmentFormat.paddedLength(blocks, frameBytes);
    return new HeadAndPadding(
        head,
        key.padding((int) (padded - frameBytes)),
        new SegmentReceipt(
            blocks.segment(),
            attempt,
            blocks.count(),
            blocks.bytes(),
            head.length + padded,
            Hashes.sha256Hex(head)));
  }

  @Override
  public void close() {
    finished = true;
    key.close();
  }
}
