package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.KeyMask;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * Authenticates and decrypts the blocks of one segment, in any order and as often as needed. The
 * constructor first checks, in constant time, the file's key commitment (a value that proves which
 * key encrypted the file), and then decrypts its block table. Used by one thread at a time.
 */
public final class SegmentDecryptor implements AutoCloseable {
  private final int segment;
  private final int blockCount;
  private final byte[] headBytes;
  private final SegmentCipher cipher;
  private final byte[] table;
  private final SegmentHead head;

  /**
   * Authenticates the head of a segment file (its header and block table), and decrypts the table.
   *
   * @param headBytes the first {@link #headLength} bytes of the file
   * @param mask present if an older version has written the file
   * @throws EnvelopeException if the head belongs to another segment, content or geometry, was
   *     altered, or was sealed under another data key
   */
  public SegmentDecryptor(
      DataKey dataKey, SealContext context, int segment, byte[] headBytes, Optional<KeyMask> mask)
      throws EnvelopeException {
    this(dataKey, context, segment, headBytes, mask, AeadEngine.best());
  }

  SegmentDecryptor(
      DataKey dataKey,
      SealContext context,
      int segment,
      byte[] headBytes,
      Optional<KeyMask> mask,
      AeadEngine engine)
      throws EnvelopeException {
    requireHeader(context, segment, headBytes);
    this.segment = segment;
    this.blockCount = context.geometry().blocksIn(segment);
    this.headBytes = headBytes;
    this.cipher =
        new SegmentCipher(
            new SegmentKeys(dataKey, context, segment, headBytes, mask),
            context,
            segment,
            headBytes,
            engine);
    try {
      this.table = openTable();
      this.head = new SegmentHead(context.geometry(), segment, headBytes, table);
    } catch (EnvelopeException e) {
      cipher.close();
      throw e;
    }
  }

  /** Returns the number of bytes before the first frame, for a file with this start. */
  public static int headLength(SnapshotGeometry geometry, int segment, byte[] start) {
    return SegmentFormat.headLength(geometry.blocksIn(segment), SegmentFormat.isOverlay(start));
  }

  /** Returns the number of bytes before the first frame, for the file of this receipt. */
  public static int headLength(SnapshotGeometry geometry, SegmentReceipt receipt) {
    return SegmentFormat.headLength(
        geometry.blocksIn(receipt.segment()), receipt.overlay().isPresent());
  }

  public SegmentHead head() {
    return head;
  }

  /**
   * Decrypts the frame of a non-zero block from {@code ciphertext} into {@code frame}, and returns
   * the frame's length. Both arrays are used from offset 0.
   *
   * @throws TamperedBlockException if the ciphertext does not belong to the block; the output range
   *     then holds zeros
   */
  public int open(int block, byte[] ciphertext, byte[] frame) throws TamperedBlockException {
    int length = head.storedLength(block);
    if (length == 0) {
      throw new IllegalArgumentException(
          "block %d of segment %d is a zero block".formatted(block, segment));
    }
    Objects.checkFromIndexSize(0, length, Math.min(ciphertext.length, frame.length));
    AeadCipher frameCipher =
        head.isInBase(block)
            ? cipher.forBaseBlock(block, frameKey(block))
            : cipher.forBlock(block, length);
    if (!frameCipher.open(ciphertext, 0, length, head.tag(block), frame, 0)) {
      throw new TamperedBlockException(segment, block);
    }
    return length;
  }

  private byte[] frameKey(int block) {
    int end = SegmentFormat.baseEntryOffset(blockCount, block + 1);
    return head.isInBase(block)
        ? Arrays.copyOfRange(table, end - AeadCipher.KEY_LENGTH, end)
        : cipher.keys().frameKey(block);
  }

  /** Whether newer versions may use the segment's files, because each frame has its own key. */
  public boolean canBeShared() {
    return !SegmentFormat.hasOneKey(headBytes);
  }

  /** Returns what lets a newer version with an equal segment open this head. */
  public KeyMask maskFor(DataKey newerKey, SealContext newerContext) {
    requireShareable();
    try (SegmentKeys derived =
        new SegmentKeys(newerKey, newerContext, segment, headBytes, Optional.empty())) {
      return cipher.keys().maskFor(derived);
    }
  }

  /**
   * Returns what lets a newer version's overlay use some of the {@link SegmentHead#blocksOfBase}.
   *
   * @param baseFile this segment's base or only file
   */
  public BaseFrames framesOf(BlockSet blocks, SegmentReceipt.File baseFile) {
    requireShareable();
    return new BaseFrames(
        blocks,
        baseFile,
        Arrays.stream(blocks.numbers())
            .mapToObj(block ->
                new BaseFrames.Frame(
                    block,
                    head.offset(block) - (head.isInBase(block) ? head.fileLength() : 0),
                    head.storedLength(block),
                    head.tag(block),
                    frameKey(block)))
            .toList());
  }

  private void requireShareable() {
    if (!canBeShared()) {
      throw new IllegalStateException("segment %d has one key for all frames".formatted(segment));
    }
  }

  @Override
  public void close() {
    Arrays.fill(table, (byte) 0);
    cipher.close();
  }

  private static void requireHeader(SealContext context, int segment, byte[] headBytes)
      throws EnvelopeException {
    int length = SegmentFormat.HEADER_LENGTH;
    if (headBytes.length < length
        || headBytes.length != headLength(context.geometry(), segment, headBytes)
        || !Arrays.equals(
            SegmentFormat.expectedHeader(context, segment, headBytes),
            0,
            length,
            headBytes,
            0,
            length)) {
      throw new EnvelopeException(
          "header is not that of segment %d of %s".formatted(segment, context.sealId()));
    }
  }

  private byte[] openTable() throws EnvelopeException {
    byte[] commitment =
        Arrays.copyOfRange(headBytes, SegmentFormat.COMMITMENT_OFFSET, SegmentFormat.TABLE_OFFSET);
    if (!MessageDigest.isEqual(cipher.keys().commitment(), commitment)) {
      throw new EnvelopeException(
          "cannot open segment %d: not sealed under this data key".formatted(segment));
    }
    return cipher
        .openTable(headBytes)
        .orElseThrow(() ->
            new EnvelopeException("cannot open segment %d: head was altered".formatted(segment)));
  }
}
