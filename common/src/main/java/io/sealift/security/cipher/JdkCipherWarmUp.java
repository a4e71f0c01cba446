package io.sealift.security.cipher;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Makes the JIT compile the JDK's AES-GCM. Safe for use by many threads.
 *
 * <p>The JDK uses the CPU's AES instructions only after its optimizing compiler has compiled two
 * inner methods, which takes up to 240,000 calls. Until then, encryption is 15 to 40 times slower,
 * and a large block causes only a few calls. Splitting real messages does not help decryption,
 * because the JDK buffers them until the tag arrives. So this class encrypts many short dummy
 * messages.
 *
 * <p>The work is in proportion to the real messages, so a short command does not wait for it. After
 * a change, measure it: {@code ./sealift bench --only versions}.
 */
final class JdkCipherWarmUp {
  /**
   * Dummy messages are encrypted at a high rate until this many bytes of real data have passed.
   * This produces several times as many calls as the JIT's compile threshold, which rises when the
   * compiler is busy.
   */
  private static final long EARLY_BYTES = 64 << 20;

  private static final int EARLY_BYTES_PER_MESSAGE = 256;

  /**
   * After the early phase, the number of real bytes per warm-up message. The warm-up continues
   * because the JIT may discard compiled code and restart its call count.
   */
  private static final int LATER_BYTES_PER_MESSAGE = 32 << 10;

  private static final int AES_BLOCK_BYTES = 16;

  /**
   * The lengths used for the last part of warm-up messages. They exercise every branch of the
   * cipher, because the JIT discards compiled code when a branch is taken for the first time.
   */
  private static final int[] LAST_LENGTHS = {0, 1, 16, 17, 32, 33};

  private final Cipher cipher;

  /** A dummy key. It needs no secrecy, because the messages are zeros and are discarded. */
  private final SecretKeySpec key = new SecretKeySpec(new byte[AeadCipher.KEY_LENGTH], "AES");

  private final ByteBuffer nonce = ByteBuffer.allocate(AeadCipher.NONCE_LENGTH);
  private final byte[] in = new byte[4 * AES_BLOCK_BYTES];
  private final byte[] out = new byte[4 * AES_BLOCK_BYTES];
  private long messageCount;
  private long seenBytes;

  JdkCipherWarmUp(Cipher cipher) {
    this.cipher = cipher;
  }

  /**
   * Encrypts dummy messages in proportion to {@code length}. Call it before encrypting or
   * decrypting a real message of that many bytes.
   */
  void warmUpFor(int length) throws GeneralSecurityException {
    if (length < EARLY_BYTES_PER_MESSAGE) {
      return;
    }
    synchronized (this) {
      int bytesPerMessage =
          seenBytes < EARLY_BYTES ? EARLY_BYTES_PER_MESSAGE : LATER_BYTES_PER_MESSAGE;
      seenBytes += length;
      for (int i = 0; i < length / bytesPerMessage; i++) {
        sealShortMessage();
      }
    }
  }

  /**
   * Encrypts one warm-up message in a way that makes the JDK's inner AES-GCM methods run twice as
   * often as their callers. Otherwise the JIT may only inline those methods instead of compiling
   * them separately, and long messages would stay slow.
   */
  private void sealShortMessage() throws GeneralSecurityException {
    messageCount++;
    cipher.init(
        Cipher.ENCRYPT_MODE,
        key,
        new GCMParameterSpec(
            AeadCipher.TAG_LENGTH * Byte.SIZE, nonce.putLong(0, messageCount).array()));
    cipher.updateAAD(in, 0, AES_BLOCK_BYTES + 1);
    cipher.update(in, 0, AES_BLOCK_BYTES, out, 0);
    cipher.update(in, 0, AES_BLOCK_BYTES, out, 0);
    cipher.doFinal(in, 0, LAST_LENGTHS[(int) (messageCount % LAST_LENGTHS.length)], out, 0);
  }
}
