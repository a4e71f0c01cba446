package io.sealift.agent.envelope;

import io.sealift.cipher.AeadCipher;
import io.sealift.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The cipher of one segment file. Derives its key from data key, salt, context and segment number,
 * and sets the nonce and the associated data of each message. For one thread at a time.
 *
 * <pre>
 *   nonce, 12 bytes:  u32 message kind (0 block, 0xFFFFFFFF table) ‖ u64 index of the block on the disk (0 for the table)
 *   data of a block:  header 64 ‖ u64 index on the disk ‖ u32 length ‖ u64 disk size ‖ u64 block count ‖ u64 segment size
 *   data of the table: all bytes before the table tag ‖ u64 disk size ‖ u64 block count ‖ u64 segment size
 * </pre>
 *
 * <p>GCM is safe only if a key never uses a nonce twice. Each attempt has a new salt and so a new
 * key. Within an attempt, each block is sealed at most once.
 */
final class SegmentKey implements AutoCloseable {
  private static final int TABLE_MESSAGE = 0xFFFFFFFF;
  private static final int NO_MESSAGE = 0xFFFFFFFE;
  private static final byte[] SEGMENT_LABEL =
      "sealift/1/segment".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] COMMITMENT_LABEL =
      "sealift/1/commitment".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NOTHING = new byte[0];

  private final SealContext context;
  private final long firstBlock;
  private final byte[] commitment;
  private final AeadCipher cipher;
  private final byte[] blockData;
  private final ByteBuffer blockDataPlace;
  private final byte[] nonce = new byte[AeadCipher.NONCE_LENGTH];
  private final ByteBuffer noncePlace = ByteBuffer.wrap(nonce);

  SegmentKey(DataKey dataKey, SealContext context, int segment, byte[] salt, AeadEngine engine) {
    this.context = context;
    this.firstBlock = context.geometry().firstBlock(segment);
    this.commitment = dataKey.derive(salt, info(COMMITMENT_LABEL, context, segment));
    byte[] key = dataKey.derive(salt, info(SEGMENT_LABEL, context, segment));
    this.cipher = engine.create(key);
    Arrays.fill(key, (byte) 0);
    this.blockData =
        new byte
            [SegmentFormat.HEADER_LENGTH
                + Long.BYTES
                + Integer.BYTES
                + SealContext.GEOMETRY_LENGTH];
    this.blockDataPlace = ByteBuffer.wrap(blockData);
    SegmentFormat.putHeader(blockDataPlace, context, segment);
    blockDataPlace.putLong(0).putInt(0);
    context.encodeGeometry(blockDataPlace);
  }

  /** Proves that a file was sealed under this key. Not a secret. */
  byte[] commitment() {
    return commitment;
  }

  /** Returns the cipher, ready for this block. */
  AeadCipher forBlock(int block, int length) {
    long diskBlock = firstBlock + block;
    blockDataPlace.putLong(SegmentFormat.HEADER_LENGTH, diskBlock);
    blockDataPlace.putInt(SegmentFormat.HEADER_LENGTH + Long.BYTES, length);
    noncePlace.putInt(0, 0).putLong(Integer.BYTES, diskBlock);
    cipher.begin(nonce, blockData);
    return cipher;
  }

  /**
   * Allows another comparison with the block that was sealed last. Ciphers refuse to use a nonce
   * twice in a row, so this seals an empty message under a nonce that nothing else uses.
   */
  void allowBlockAgain() {
    noncePlace.putInt(0, NO_MESSAGE).putLong(Integer.BYTES, 0);
    cipher.begin(nonce, NOTHING);
    cipher.seal(NOTHING, 0, 0, NOTHING, 0);
  }

  /** Computes the table tag of a head and writes it into the head. */
  void sealTable(byte[] head, int tableEnd) {
    beginTable(head, tableEnd);
    cipher.seal(NOTHING, 0, 0, NOTHING, 0);
    cipher.copyTag(head, tableEnd);
  }

  /** Whether header, salt, commitment and table are unchanged since they were sealed. */
  boolean tableIsGenuine(byte[] head, int tableEnd) {
    beginTable(head, tableEnd);
    byte[] tag = Arrays.copyOfRange(head, tableEnd, tableEnd + SegmentFormat.TAG_LENGTH);
    return cipher.open(NOTHING, 0, 0, tag, NOTHING, 0);
  }

  @Override
  public void close() {
    cipher.close();
  }

  private void beginTable(byte[] head, int tableEnd) {
    ByteBuffer data = ByteBuffer.allocate(tableEnd + SealContext.GEOMETRY_LENGTH);
    data.put(head, 0, tableEnd);
    context.encodeGeometry(data);
    noncePlace.putInt(0, TABLE_MESSAGE).putLong(Integer.BYTES, 0);
    cipher.begin(nonce, data.array());
  }

  private static byte[] info(byte[] label, SealContext context, int segment) {
    ByteBuffer info = ByteBuffer.allocate(label.length + SealContext.LENGTH + Integer.BYTES);
    info.put(label);
    context.encode(info);
    return info.putInt(segment).array();
  }
}
