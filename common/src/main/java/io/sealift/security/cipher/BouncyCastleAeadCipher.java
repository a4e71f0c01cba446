package io.sealift.security.cipher;

import java.util.Arrays;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.modes.GCMBlockCipher;
import org.bouncycastle.crypto.modes.GCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * AES-256-GCM by BouncyCastle LTS. Uses its native engine if the library loads, otherwise its slow
 * Java engine.
 *
 * <p>The streaming interface allows the tag to be separate from the message. It holds back only the
 * last few bytes, which arrive in {@link #tailBuffer}. Opened bytes reach the caller's array before
 * the tag is checked, and are wiped if the tag is wrong.
 */
final class BouncyCastleAeadCipher implements AeadCipher {
  private static final int TAG_BITS = TAG_LENGTH * Byte.SIZE;

  /**
   * The size of the buffer for the bytes that the cipher emits only at the end of a message. It is
   * ample: the native engines process up to 16 AES blocks at once.
   */
  private static final int TAIL_BUFFER_LENGTH = 1024;

  private final GCMModeCipher cipher = GCMBlockCipher.newInstance(AESEngine.newInstance());
  private KeyParameter key;
  private final byte[] tailBuffer = new byte[TAIL_BUFFER_LENGTH];
  private final byte[] tag = new byte[TAG_LENGTH];
  private byte[] nonce = new byte[0];
  private byte[] associatedData = new byte[0];

  BouncyCastleAeadCipher(byte[] key) {
    AeadCipher.requireKey(key);
    this.key = new KeyParameter(key);
  }

  @Override
  public void changeKey(byte[] newKey) {
    AeadCipher.requireKey(newKey);
    close();
    key = new KeyParameter(newKey);
  }

  @Override
  public void begin(byte[] nonce, byte[] associatedData) {
    AeadCipher.requireNonce(nonce);
    this.nonce = nonce;
    this.associatedData = associatedData;
  }

  @Override
  public void seal(byte[] in, int offset, int length, byte[] out, int outOffset) {
    cipher.init(true, parameters());
    int written = cipher.processBytes(in, offset, length, out, outOffset);
    int tailLength;
    try {
      tailLength = cipher.doFinal(tailBuffer, 0) - TAG_LENGTH;
    } catch (InvalidCipherTextException e) {
      throw new IllegalStateException("cannot seal: the cipher checked a tag", e);
    }
    requireFullyWritten(written + tailLength, length);
    System.arraycopy(tailBuffer, 0, out, outOffset + written, tailLength);
    System.arraycopy(tailBuffer, tailLength, tag, 0, TAG_LENGTH);
  }

  @Override
  public void copyTag(byte[] target, int targetOffset) {
    System.arraycopy(tag, 0, target, targetOffset, TAG_LENGTH);
  }

  @Override
  public boolean open(byte[] in, int offset, int length, byte[] tag, byte[] out, int outOffset) {
    AeadCipher.requireTag(tag);
    cipher.init(false, parameters());
    try {
      int written = cipher.processBytes(in, offset, length, out, outOffset);
      int tailLength = cipher.processBytes(tag, 0, TAG_LENGTH, tailBuffer, 0);
      tailLength += cipher.doFinal(tailBuffer, tailLength);
      requireFullyWritten(written + tailLength, length);
      System.arraycopy(tailBuffer, 0, out, outOffset + written, tailLength);
      return true;
    } catch (InvalidCipherTextException e) {
      Arrays.fill(out, outOffset, outOffset + length, (byte) 0);
      return false;
    } finally {
      Arrays.fill(tailBuffer, (byte) 0);
    }
  }

  @Override
  public void close() {
    Arrays.fill(key.getKey(), (byte) 0);
  }

  private AEADParameters parameters() {
    return new AEADParameters(key, TAG_BITS, nonce, associatedData);
  }

  private static void requireFullyWritten(int written, int length) {
    if (written != length) {
      throw new IllegalStateException("cipher wrote %d bytes of %d".formatted(written, length));
    }
  }
}
