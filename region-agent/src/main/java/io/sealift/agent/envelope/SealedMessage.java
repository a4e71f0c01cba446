package io.sealift.agent.envelope;

import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Encrypts and authenticates data other than blocks, such as the fields of a manifest, under a
 * snapshot's data key. The format is a salt of 32 bytes, the ciphertext, and a tag of 16 bytes.
 *
 * <p>Each message has its own key, derived from the data key and a new salt. A message therefore
 * never repeats the key and nonce with which a stored block was encrypted.
 */
public final class SealedMessage {
  /** How much longer a sealed message is than its plain bytes. */
  public static final int OVERHEAD = SegmentFormat.SALT_LENGTH + SegmentFormat.TAG_LENGTH;

  private static final byte[] LABEL = "sealift/1/message".getBytes(StandardCharsets.US_ASCII);

  private SealedMessage() {}

  /**
   * Seals a message.
   *
   * @param subject a label for the content, such as a file name. It is not stored but goes into the
   *     key, so {@link #open} needs the same label
   * @param salt 32 new random bytes
   */
  public static byte[] seal(DataKey dataKey, String subject, byte[] salt, byte[] plaintext) {
    if (salt.length != SegmentFormat.SALT_LENGTH) {
      throw new IllegalArgumentException("salt must have 32 bytes: " + salt.length);
    }
    byte[] sealed = Arrays.copyOf(salt, plaintext.length + OVERHEAD);
    try (AeadCipher cipher = createCipher(dataKey, subject, salt)) {
      cipher.seal(plaintext, 0, plaintext.length, sealed, salt.length);
      cipher.copyTag(sealed, sealed.length - SegmentFormat.TAG_LENGTH);
    }
    return sealed;
  }

  /**
   * Authenticates and decrypts a message. Empty if it was altered, or if {@link #seal} was given
   * another data key or {@code subject} (a label for the content, such as a file name).
   */
  public static Optional<byte[]> open(DataKey dataKey, String subject, byte[] sealed) {
    if (sealed.length < OVERHEAD) {
      return Optional.empty();
    }
    int end = sealed.length - SegmentFormat.TAG_LENGTH;
    byte[] salt = Arrays.copyOf(sealed, SegmentFormat.SALT_LENGTH);
    byte[] plaintext = new byte[end - salt.length];
    byte[] tag = Arrays.copyOfRange(sealed, end, sealed.length);
    try (AeadCipher cipher = createCipher(dataKey, subject, salt)) {
      return cipher.open(sealed, salt.length, plaintext.length, tag, plaintext, 0)
          ? Optional.of(plaintext)
          : Optional.empty();
    }
  }

  private static AeadCipher createCipher(DataKey dataKey, String subject, byte[] salt) {
    byte[] subjectBytes = subject.getBytes(StandardCharsets.UTF_8);
    byte[] info =
        ByteBuffer.allocate(LABEL.length + subjectBytes.length)
            .put(LABEL)
            .put(subjectBytes)
            .array();
    byte[] key = dataKey.derive(salt, info);
    AeadCipher cipher = AeadEngine.best().create(key);
    Arrays.fill(key, (byte) 0);
    cipher.begin(new byte[AeadCipher.NONCE_LENGTH], info);
    return cipher;
  }
}
