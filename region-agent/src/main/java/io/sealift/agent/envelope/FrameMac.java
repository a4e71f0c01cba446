package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.BlockHash;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * Authenticates a frame together with its block's hash and length. A MAC is a random nonce and the
 * tag of AES-GCM over the frame. The ciphertext is discarded: BouncyCastle encrypts six times as
 * fast as it computes a plain GMAC. Used by one thread at a time.
 */
public final class FrameMac implements AutoCloseable {
  /** The length of a MAC, in bytes. */
  public static final int LENGTH = AeadCipher.NONCE_LENGTH + AeadCipher.TAG_LENGTH;

  private final AeadCipher cipher;
  private byte[] discarded = {};

  FrameMac(AeadCipher cipher) {
    this.cipher = cipher;
  }

  /** Returns a new MAC for the first {@code frameLength} bytes of {@code frame}. */
  public byte[] create(BlockHashes hashes, int block, byte[] frame, int frameLength) {
    return compute(Salts.generate(), hashes, block, frame, frameLength);
  }

  /**
   * Whether {@link #create} has returned this MAC for the same frame, hash and block length.
   * Verifying repeats the nonce. That is safe, because neither the tag nor the ciphertext leaves
   * this object. The cipher refuses to use one nonce twice in a row.
   */
  public boolean matches(byte[] mac, BlockHashes hashes, int block, byte[] frame, int frameLength) {
    return MessageDigest.isEqual(mac, compute(mac, hashes, block, frame, frameLength));
  }

  private byte[] compute(
      byte[] nonce, BlockHashes hashes, int block, byte[] frame, int frameLength) {
    discarded = discarded.length < frame.length ? new byte[frame.length] : discarded;
    cipher.begin(
        Arrays.copyOf(nonce, AeadCipher.NONCE_LENGTH),
        ByteBuffer.allocate(BlockHash.LENGTH + Integer.BYTES)
            .put(hashes.of(block))
            .putInt(hashes.blocks().length(block))
            .array());
    cipher.seal(frame, 0, frameLength, discarded, 0);
    byte[] mac = Arrays.copyOf(nonce, LENGTH);
    cipher.copyTag(mac, AeadCipher.NONCE_LENGTH);
    return mac;
  }

  @Override
  public void close() {
    Arrays.fill(discarded, (byte) 0);
    cipher.close();
  }
}
