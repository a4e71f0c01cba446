package io.sealift.agent.envelope;

import io.sealift.security.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;

/**
 * Authenticates and decrypts the blocks of one segment file, in any order and as often as needed.
 * The constructor first checks, in constant time, the file's key commitment (a value that proves
 * which key encrypted the file), and then decrypts its block table. Used by one thread at a time.
 */
public final class SegmentDecryptor implements AutoCloseable {
  private final int segment;
  private final SegmentCipher cipher;
  private final SegmentHead head;

  /**
   * Authenticates the head of a segment file (its header and block table), and decrypts the table.
   *
   * @param headBytes the first {@link SegmentEncryptor#headLength} bytes of the file
   * @throws EnvelopeException if the head belongs to another segment, content or geometry, was
   *     altered, or was sealed under another data key
   */
  public SegmentDecryptor(DataKey dataKey, SealContext context, int segment, byte[] headBytes)
      throws EnvelopeException {
    this(dataKey, context, segment, headBytes, AeadEngine.best());
  }

  SegmentDecryptor(
      DataKey dataKey, SealContext context, int segment, byte[] headBytes, AeadEngine engine)
      throws EnvelopeException {
    requireHeader(context, segment, headBytes);
    byte[] salt =
        Arrays.copyOfRange(headBytes, SegmentFormat.SALT_OFFSET, SegmentFormat.COMMITMENT_OFFSET);
    this.segment = segment;
    this.cipher = new SegmentCipher(dataKey, context, segment, salt, engine);
    try {
      this.head = new SegmentHead(context.geometry(), segment, headBytes, openTable(headBytes));
    } catch (EnvelopeException e) {
      cipher.close();
      throw e;
    }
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
    if (!cipher.forBlock(block, length).open(ciphertext, 0, length, head.tag(block), frame, 0)) {
      throw new TamperedBlockException(segment, block);
    }
    return length;
  }

  @Override
  public void close() {
    cipher.close();
  }

  private static void requireHeader(SealContext context, int segment, byte[] headBytes)
      throws EnvelopeException {
    byte[] expected = new byte[SegmentFormat.HEADER_LENGTH];
    SegmentFormat.putHeader(ByteBuffer.wrap(expected), context, segment);
    if (headBytes.length != SegmentEncryptor.headLength(context.geometry(), segment)
        || !Arrays.equals(expected, 0, expected.length, headBytes, 0, expected.length)) {
      throw new EnvelopeException(
          "header is not that of segment %d of %s in format version %d"
              .formatted(segment, context.sealId(), SegmentFormat.VERSION));
    }
  }

  private byte[] openTable(byte[] headBytes) throws EnvelopeException {
    byte[] commitment =
        Arrays.copyOfRange(headBytes, SegmentFormat.COMMITMENT_OFFSET, SegmentFormat.TABLE_OFFSET);
    if (!MessageDigest.isEqual(cipher.commitment(), commitment)) {
      throw new EnvelopeException(
          "cannot open segment %d: not sealed under this data key".formatted(segment));
    }
    return cipher
        .openTable(headBytes)
        .orElseThrow(() ->
            new EnvelopeException("cannot open segment %d: head was altered".formatted(segment)));
  }
}
