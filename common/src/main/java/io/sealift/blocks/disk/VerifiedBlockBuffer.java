package io.sealift.blocks.disk;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.security.cipher.BlockHash;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * A reusable buffer for one block that matches its hash. It is the only form in which a {@link
 * SegmentWriter} takes data, so nothing is stored or returned unchecked. Used by one thread at a
 * time.
 */
public final class VerifiedBlockBuffer implements AutoCloseable {
  private static final int NO_BLOCK = -1;

  private final byte[] frame;
  private byte[] decompressed = {};
  private int number = NO_BLOCK;
  private int length;
  private int frameLength;

  /** Reads one block in its stored, usually {@linkplain BlockCompression compressed}, form. */
  @FunctionalInterface
  public interface FrameReader {
    /**
     * Reads the block's stored, possibly compressed bytes into the start of the array. Returns
     * their length, or 0 if the block is not available.
     *
     * @throws FailureException if the frame cannot be read or decrypted, with the code of its disk
     *     or connection
     */
    int readInto(byte[] frame) throws FailureException;
  }

  /** Creates a buffer for blocks of up to this size. */
  public VerifiedBlockBuffer(int blockBytes) {
    this.frame = new byte[blockBytes];
  }

  /**
   * Reads a block. Returns false unless it matches its hash; the buffer is then empty. A block of
   * zeros is always rejected: digests omit such blocks, so accepting one would let the same disk
   * have several digests.
   *
   * @throws FailureException only if {@code source} throws it
   */
  public boolean tryLoad(BlockHashes hashes, int block, FrameReader source)
      throws FailureException {

    number = NO_BLOCK;
    length = hashes.blocks().length(block);
    frameLength = source.readInto(frame);
    if (frameLength == 0 || frameLength > length || !matchesHash(hashes.of(block))) {
      return false;
    }
    number = block;
    return true;
  }

  private boolean matchesHash(byte[] hash) {
    if (isCompressed() && !decompress()) {
      return false;
    }
    byte[] plain = isCompressed() ? decompressed : frame;
    return !Disk.isZero(plain, length) && MessageDigest.isEqual(hash, BlockHash.of(plain, length));
  }

  /** Returns false if the frame is malformed. */
  private boolean decompress() {
    decompressed = decompressed.length == 0 ? new byte[frame.length] : decompressed;
    return BlockCompression.decompress(frame, frameLength, decompressed, length);
  }

  /**
   * Reads a block into this buffer, and verifies it.
   *
   * @throws FailureException with {@code DIGEST_MISMATCH} if the block does not match its hash, or
   *     with the code of the source's failure
   */
  public void load(BlockHashes hashes, int block, FrameReader source) throws FailureException {
    if (!tryLoad(hashes, block, source)) {
      throw new FailureException(
          FailureCode.DIGEST_MISMATCH,
          "block %d of segment %d does not match the digest"
              .formatted(block, hashes.blocks().segment()));
    }
  }

  /** The block's number in its segment. */
  public int number() {
    requireLoaded();
    return number;
  }

  /** The plain bytes are at the start of this array, which must not be kept or changed. */
  public byte[] plain() {
    requireLoaded();

    return isCompressed() ? decompressed : frame;
  }

  /** The number of plain bytes. */
  public int length() {
    return length;
  }

  /**
   * Whether {@link #frame} holds zstd data rather than the plain block. If so, a writer can store
   * it without compressing the block again.
   */
  public boolean isCompressed() {
    return frameLength < length;
  }

  /**
   * Returns the internal array that starts with the block's stored, possibly compressed bytes. The
   * caller must not keep or modify it.
   */
  public byte[] frame() {
    requireLoaded();
    return frame;
  }

  public int frameLength() {
    return frameLength;
  }

  private void requireLoaded() {
    if (number == NO_BLOCK) {
      throw new IllegalStateException("the buffer holds no checked block");
    }
  }

  /** Wipes the buffer. It can be used again. */
  @Override
  public void close() {
    number = NO_BLOCK;
    Arrays.fill(frame, (byte) 0);
    Arrays.fill(decompressed, (byte) 0);
  }
}
