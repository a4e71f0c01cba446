package io.sealift.agent.envelope;

import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The cipher of one segment file. Sets the key, the nonce and the associated data of each message.
 * For one thread at a time.
 *
 * <pre>
 *   nonce, 12 bytes:   u32 message kind (0 block, 1 table, 2 padding, 3 note) ‖ u64 index of the block on the disk (else 0)
 *   data of the table: header, salt and commitment
 * </pre>
 *
 * <p>GCM is safe only if a key never uses a nonce twice. Each attempt has a new salt and so new
 * keys. Within an attempt, each block is sealed at most once.
 */
final class SegmentCipher implements AutoCloseable {
  private static final int BLOCK_MESSAGE = 0;
  private static final int TABLE_MESSAGE = 1;
  private static final int PADDING_MESSAGE = 2;
  private static final int RECOVERY_RECORD_MESSAGE = 3;
  private static final byte[] NO_DATA = {};

  private final SealContext context;
  private final long firstBlock;
  private final byte[] header;
  private final SegmentKeys keys;
  private final AeadCipher cipher;

  /** Takes ownership of the keys. {@code head} has at least the file's header. */
  SegmentCipher(
      SegmentKeys keys, SealContext context, int segment, byte[] head, AeadEngine engine) {
    this.context = context;
    this.firstBlock = context.geometry().firstBlock(segment);
    this.header = Arrays.copyOf(head, SegmentFormat.HEADER_LENGTH);
    this.keys = keys;
    this.cipher = engine.create(new byte[AeadCipher.KEY_LENGTH]);
  }

  SegmentKeys keys() {
    return keys;
  }

  /**
   * Returns the cipher, initialized for one frame of this file. {@code block} is its index in the
   * segment, and {@code length} its stored size in bytes.
   */
  AeadCipher forBlock(int block, int length) {
    byte[] data = NO_DATA;
    if (SegmentFormat.hasOneKey(header)) {
      ByteBuffer place = ByteBuffer.allocate(header.length + Long.BYTES + Integer.BYTES);
      data = withGeometry(place.put(header).putLong(firstBlock + block).putInt(length).array());
    }
    return begin(keys.frameKey(block), BLOCK_MESSAGE, firstBlock + block, data);
  }

  /** Returns the cipher, initialized for one frame of the base file. Wipes the key. */
  AeadCipher forBaseBlock(int block, byte[] frameKey) {
    return begin(frameKey, BLOCK_MESSAGE, firstBlock + block, NO_DATA);
  }

  /**
   * Returns the cipher, initialized for this block's {@linkplain PartialSegmentHead recovery
   * record}, which keeps the block readable in an unfinished file.
   */
  AeadCipher forRecoveryRecord(int block) {
    return begin(keys.headKey(), RECOVERY_RECORD_MESSAGE, firstBlock + block, NO_DATA);
  }

  /**
   * Returns padding that is indistinguishable from encrypted frames. Call it only once per key,
   * because its nonce is fixed.
   */
  byte[] padding(int length) {
    byte[] padding = new byte[length];
    begin(keys.headKey(), PADDING_MESSAGE, 0, NO_DATA)
        .seal(new byte[length], 0, length, padding, 0);
    return padding;
  }

  /**
   * Encrypts the block table into {@code head}, the start of the segment file, which must already
   * contain the header, salt and key commitment.
   */
  void sealTable(byte[] table, byte[] head) {
    forTable(head).seal(table, 0, table.length, head, SegmentFormat.TABLE_OFFSET);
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
    return forTable(head).open(head, SegmentFormat.TABLE_OFFSET, table.length, tag, table, 0)
        ? Optional.of(table)
        : Optional.empty();
  }

  @Override
  public void close() {
    cipher.close();
    keys.close();
  }

  private AeadCipher forTable(byte[] head) {
    byte[] data = Arrays.copyOf(head, SegmentFormat.TABLE_OFFSET);
    return begin(
        keys.headKey(),
        TABLE_MESSAGE,
        0,
        SegmentFormat.hasOneKey(header) ? withGeometry(data) : data);
  }

  private byte[] withGeometry(byte[] data) {
    ByteBuffer all = ByteBuffer.allocate(data.length + SealContext.GEOMETRY_LENGTH).put(data);
    context.encodeGeometry(all);
    return all.array();
  }

  private AeadCipher begin(byte[] key, int kind, long index, byte[] data) {
    cipher.changeKey(key);
    Arrays.fill(key, (byte) 0);
    cipher.begin(
        ByteBuffer.allocate(AeadCipher.NONCE_LENGTH).putInt(kind).putLong(index).array(), data);
    return cipher;
  }
}
