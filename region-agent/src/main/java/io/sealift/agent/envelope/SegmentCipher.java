package io.sealift.agent.envelope;

import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The cipher of one segment file. Derives its key from data key, salt, context and segment number,
 * and sets the nonce and the associated data of each message. For one thread at a time.
 *
 * <pre>
 *   nonce, 12 bytes:  u32 message kind (0 block, 1 table, 2 padding, 3 note) ‖ u64 index of the block on the disk (else 0)
 *   data of a block:  header 64 ‖ u64 index on the disk ‖ u32 length of the frame ‖ u64 disk size ‖ u64 block count ‖ u64 segment size
 *   data of the table: header, salt and commitment ‖ u64 disk size ‖ u64 block count ‖ u64 segment size
 * </pre>
 *
 * <p>GCM is safe only if a key never uses a nonce twice. Each attempt has a new salt and so a new
 * key. Within an attempt, each block is sealed at most once.
 */
final class SegmentCipher implements AutoCloseable {
  private static final int TABLE_MESSAGE = 1;
  private static final int PADDING_MESSAGE = 2;
  private static final int RECOVERY_RECORD_MESSAGE = 3;
  private static final byte[] SEGMENT_LABEL =
      "sealift/1/segment".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] COMMITMENT_LABEL =
      "sealift/1/commitment".getBytes(StandardCharsets.US_ASCII);

  private final SealContext context;
  private final long firstBlock;
  private final byte[] commitment;
  private final AeadCipher cipher;
  private final byte[] blockAad;
  private final ByteBuffer blockAadBuffer;
  private final byte[] nonce = new byte[AeadCipher.NONCE_LENGTH];
  private final ByteBuffer nonceBuffer = ByteBuffer.wrap(nonce);

  SegmentCipher(DataKey dataKey, SealContext context, int segment, byte[] salt, AeadEngine engine) {
    this.context = context;
    this.firstBlock = context.geometry().firstBlock(segment);
    this.commitment = dataKey.derive(salt, info(COMMITMENT_LABEL, context, segment));
    byte[] key = dataKey.derive(salt, info(SEGMENT_LABEL, context, segment));
    this.cipher = engine.create(key);
    Arrays.fill(key, (byte) 0);
    this.blockAad =
        new byte
            [SegmentFormat.HEADER_LENGTH
                + Long.BYTES
                + Integer.BYTES
                + SealContext.GEOMETRY_LENGTH];
    this.blockAadBuffer = ByteBuffer.wrap(blockAad);
    SegmentFormat.putHeader(blockAadBuffer, context, segment);
    blockAadBuffer.putLong(0).putInt(0);
    context.encodeGeometry(blockAadBuffer);
  }

  /** The key commitment, which proves that a file was sealed under this key. Not a secret. */
  byte[] commitment() {
    return commitment;
  }

  /**
   * Returns the cipher with the nonce and associated data set for one block. {@code block} is its
   * index in the segment, and {@code length} its stored size in bytes.
   */
  AeadCipher forBlock(int block, int length) {
    long diskBlock = firstBlock + block;
    blockAadBuffer.putLong(SegmentFormat.HEADER_LENGTH, diskBlock);
    blockAadBuffer.putInt(SegmentFormat.HEADER_LENGTH + Long.BYTES, length);
    nonceBuffer.putInt(0, 0).putLong(Integer.BYTES, diskBlock);
    cipher.begin(nonce, blockAad);
    return cipher;
  }

  /**
   * Returns the cipher, initialized for this block's {@linkplain PartialSegmentHead recovery
   * record}, which keeps the block readable in an unfinished file.
   */
  AeadCipher forRecoveryRecord(int block) {
    nonceBuffer.putInt(0, RECOVERY_RECORD_MESSAGE).putLong(Integer.BYTES, firstBlock + block);
    cipher.begin(nonce, new byte[0]);
    return cipher;
  }

  /**
   * Returns padding that is indistinguishable from encrypted frames. Call it only once per key,
   * because its nonce is fixed.
   */
  byte[] padding(int length) {
    byte[] padding = new byte[length];
    nonceBuffer.putInt(0, PADDING_MESSAGE).putLong(Integer.BYTES, 0);
    cipher.begin(nonce, new byte[0]);
    cipher.seal(new byte[length], 0, length, padding, 0);
    return padding;
  }

  /**
   * Encrypts the block table into {@code head}, the start of the segment file, which must already
   * contain the header, salt and key commitment.
   */
  void sealTable(byte[] table, byte[] head) {
    beginTable(head);
    cipher.seal(table, 0, table.length, head, SegmentFormat.TABLE_OFFSET);
    cipher.copyTag(head, head.length - SegmentFormat.TAG_LENGTH);
  }

  /**
   * Decrypts the block table in {@code head}, the start of a segment file. Empty if any byte of the
   * head was altered.
   */
  Optional<byte[]> openTable(byte[] head) {
    int end = head.length - SegmentFormat.TAG_LENGTH;
    byte[] table = new byte[end - SegmentFormat.TABLE_OFFSET];
    byte[] tag = Arrays.copyOfRange(head, end, head.length);
    beginTable(head);
    return cipher.open(head, SegmentFormat.TABLE_OFFSET, table.length, tag, table, 0)
        ? Optional.of(table)
        : Optional.empty();
  }

  @Override
  public void close() {
    cipher.close();
  }

  private void beginTable(byte[] head) {
    ByteBuffer aad = ByteBuffer.allocate(SegmentFormat.TABLE_OFFSET + SealContext.GEOMETRY_LENGTH);
    aad.put(head, 0, SegmentFormat.TABLE_OFFSET);
    context.encodeGeometry(aad);
    nonceBuffer.putInt(0, TABLE_MESSAGE).putLong(Integer.BYTES, 0);
    cipher.begin(nonce, aad.array());
  }

  private static byte[] info(byte[] label, SealContext context, int segment) {
    ByteBuffer info = ByteBuffer.allocate(label.length + SealContext.LENGTH + Integer.BYTES);
    info.put(label);
    context.encode(info);
    return info.putInt(segment).array();
  }
}
