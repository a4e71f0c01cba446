package io.sealift.agent.envelope;

import io.sealift.cipher.AeadCipher;
import io.sealift.cipher.AeadEngine;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;

/**
 * Opens the blocks of one segment file. First proves that the head is authentic: checks the key
 * commitment in constant time, then the table tag. Blocks may be opened in any order and more than
 * once. Used by one thread at a time.
 */
public final class SegmentOpener implements AutoCloseable {
  private final SegmentHead head;
  private final SegmentKey key;
  private final byte[] tag = new byte[SegmentFormat.TAG_LENGTH];

  /**
   * Authenticates the head.
   *
   * @throws EnvelopeException if the head belongs to another content or geometry, was altered, or
   *     was sealed under another data key
   */
  public SegmentOpener(DataKey dataKey, SealContext context, SegmentHead head)
      throws EnvelopeException {
    this(dataKey, context, head, AeadEngine.best());
  }

  SegmentOpener(DataKey dataKey, SealContext context, SegmentHead head, AeadEngine engine)
      throws EnvelopeException {
    if (head.segment() >= context.geometry().segmentCount()) {
      throw new EnvelopeException("segment number: out of range: " + head.segment());
    }
    head.requireFits(context, head.segment());
    this.head = head;
    this.key = new SegmentKey(dataKey, context, head.segment(), head.salt(), engine);
    try {
      requireGenuine();
    } catch (EnvelopeException e) {
      key.close();
      throw e;
    }
  }

  /**
   * Opens one sealed block into {@code plain} and returns its length. The ranges must not overlap.
   *
   * @throws TamperedBlockException if the ciphertext does not belong to the block; the output range
   *     then holds zeros
   */
  public int open(int block, byte[] ciphertext, int offset, byte[] plain, int plainOffset)
      throws TamperedBlockException {
    if (!head.isSealed(block)) {
      throw new IllegalArgumentException(
          "block %d of segment %d is a zero block".formatted(block, head.segment()));
    }
    int length = head.storedLength(block);
    Objects.checkFromIndexSize(offset, length, ciphertext.length);
    Objects.checkFromIndexSize(plainOffset, length, plain.length);
    head.copyTag(block, tag);
    if (!key.forBlock(block, length).open(ciphertext, offset, length, tag, plain, plainOffset)) {
      throw new TamperedBlockException(head.segment(), block);
    }
    return length;
  }

  /**
   * Whether these plain bytes are the block's. If so, {@code ciphertext} receives the block as it
   * is sealed in the file.
   *
   * <p>The bytes are sealed under the segment's key and the block's nonce, and the tags are
   * compared. If they differ, the ciphertext is wiped: two ciphertexts under one nonce would reveal
   * both plain texts.
   */
  public boolean holds(int block, byte[] plain, int length, byte[] ciphertext) {
    if (!head.isSealed(block) || head.storedLength(block) != length) {
      return false;
    }
    head.copyTag(block, tag);
    byte[] sealed = new byte[SegmentFormat.TAG_LENGTH];
    AeadCipher cipher = key.forBlock(block, length);
    cipher.seal(plain, 0, length, ciphertext, 0);
    cipher.copyTag(sealed, 0);
    if (MessageDigest.isEqual(tag, sealed)) {
      return true;
    }
    Arrays.fill(ciphertext, 0, length, (byte) 0);
    key.allowBlockAgain();
    return false;
  }

  @Override
  public void close() {
    key.close();
  }

  private void requireGenuine() throws EnvelopeException {
    byte[] bytes = head.bytes();
    byte[] commitment =
        Arrays.copyOfRange(bytes, SegmentFormat.COMMITMENT_OFFSET, SegmentFormat.TABLE_OFFSET);
    if (!MessageDigest.isEqual(key.commitment(), commitment)) {
      throw new EnvelopeException(
          "cannot open segment %d: not sealed under this data key".formatted(head.segment()));
    }
    if (!key.tableIsGenuine(bytes, SegmentFormat.tableEnd(head.blockCount()))) {
      throw new EnvelopeException(
          "cannot open segment %d: head was altered".formatted(head.segment()));
    }
  }
}
