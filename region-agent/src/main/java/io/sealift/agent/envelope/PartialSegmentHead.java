package io.sealift.agent.envelope;

import io.sealift.security.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The head of a partial segment file, which an interrupted attempt has left behind. The block table
 * is only written when a file is complete. Until then, each table entry holds a recovery record
 * (<em>note</em>), which is sealed right after its block was written. So the blocks can be read
 * after any interruption. They are then sealed again under a new salt, so no nonce is used twice.
 *
 * <pre>
 * note = AES-GCM(u32 length of the frame ‖ tag of the frame ‖ u64 bytes received so far) ‖ tag
 * </pre>
 *
 * <p>A damaged note is not an error: its block counts as missing. Used by one thread at a time.
 */
public final class PartialSegmentHead implements AutoCloseable {
  static final int RECOVERY_RECORD_LENGTH = SegmentFormat.ENTRY_HASH_OFFSET + Long.BYTES;

  private final SegmentCipher cipher;

  /**
   * The recovered block table: the frame length and GCM tag of each block. The block hashes may be
   * missing.
   */
  private final byte[] table;

  private long receivedBytes;

  /**
   * Recovers the block table of a segment file that an interrupted attempt has left.
   *
   * @param head the first {@link SegmentDecryptor#headLength} bytes of the file
   */
  public PartialSegmentHead(DataKey dataKey, SealContext context, int segment, byte[] head) {
    this.cipher =
        new SegmentCipher(
            new SegmentKeys(dataKey, context, segment, head, Optional.empty()),
            context,
            segment,
            head,
            AeadEngine.best());
    int blockCount = context.geometry().blocksIn(segment);
    // Try the complete block table first: the interrupted attempt may have finished its file, and
    // only failed to store or report it.
    Optional<byte[]> finishedTable = cipher.openTable(head);
    this.table = finishedTable.orElseGet(() -> new byte[blockCount * SegmentFormat.ENTRY_LENGTH]);
    for (int block = 0; block < blockCount; block++) {
      if (finishedTable.isEmpty()) {
        readRecoveryRecord(head, block);
      } else if (SegmentFormat.isOverlay(head)
          && ByteBuffer.wrap(table).getLong(SegmentFormat.baseEntryOffset(blockCount, block))
              != 0) {
        // The frame is in the base file, so this file lacks it.
        ByteBuffer.wrap(table).putInt(block * SegmentFormat.ENTRY_LENGTH, 0);
      }
    }
  }

  /**
   * Returns the file offset of a block's recovery record, which holds the length and GCM tag of its
   * frame.
   */
  public static int recoveryRecordOffset(int block) {
    return SegmentFormat.TABLE_OFFSET + block * SegmentFormat.ENTRY_LENGTH;
  }

  private void readRecoveryRecord(byte[] head, int block) {
    int end = recoveryRecordOffset(block) + RECOVERY_RECORD_LENGTH;
    byte[] tag = Arrays.copyOfRange(head, end, end + SegmentFormat.TAG_LENGTH);
    byte[] recoveryRecord = new byte[RECOVERY_RECORD_LENGTH];
    if (cipher
        .forRecoveryRecord(block)
        .open(head, recoveryRecordOffset(block), RECOVERY_RECORD_LENGTH, tag, recoveryRecord, 0)) {
      System.arraycopy(
          recoveryRecord,
          0,
          table,
          block * SegmentFormat.ENTRY_LENGTH,
          SegmentFormat.ENTRY_HASH_OFFSET);
      receivedBytes =
          Math.max(
              receivedBytes,
              ByteBuffer.wrap(recoveryRecord).getLong(SegmentFormat.ENTRY_HASH_OFFSET));
    }
  }

  /**
   * Returns how many bytes the interrupted attempt had downloaded for this segment. Returns 0 for a
   * finished file, which does not store this count.
   */
  public long receivedBytes() {
    return receivedBytes;
  }

  /** The length of a block's frame, or 0 if the file lacks the block. */
  public int frameLength(int block) {
    return ByteBuffer.wrap(table).getInt(block * SegmentFormat.ENTRY_LENGTH);
  }

  /**
   * Decrypts a block's frame from {@code ciphertext} into {@code frame}, using both arrays from
   * offset 0. Returns false if authentication fails.
   */
  public boolean open(int block, byte[] ciphertext, byte[] frame) {
    int tagOffset = block * SegmentFormat.ENTRY_LENGTH + SegmentFormat.ENTRY_TAG_OFFSET;
    byte[] tag = Arrays.copyOfRange(table, tagOffset, tagOffset + SegmentFormat.TAG_LENGTH);
    return cipher
        .forBlock(block, frameLength(block))
        .open(ciphertext, 0, frameLength(block), tag, frame, 0);
  }

  @Override
  public void close() {
    Arrays.fill(table, (byte) 0);
    cipher.close();
  }
}
