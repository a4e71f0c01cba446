package io.sealift.security.cipher;

/**
 * AES-256-GCM with 96-bit nonces and 128-bit tags. The tag is separate from the ciphertext.
 *
 * <p>For each message, call {@link #begin} and then {@link #seal} or {@link #open}. Input and
 * output must not overlap. Implementations keep state between calls: use them from one thread at a
 * time. They do not remember nonces: the caller of {@link #seal} must never use a nonce twice.
 */
public interface AeadCipher extends AutoCloseable {
  int KEY_LENGTH = 32;

  int NONCE_LENGTH = 12;

  int TAG_LENGTH = 16;

  /** Wipes the key, and uses a copy of this one for the next messages. Keeps the buffers. */
  void changeKey(byte[] key);

  void begin(byte[] nonce, byte[] associatedData);

  /**
   * Encrypts {@code length} bytes of {@code in} into as many bytes of {@code out}. Get the
   * authentication tag afterwards with {@link #copyTag}.
   */
  void seal(byte[] in, int offset, int length, byte[] out, int outOffset);

  /** Copies the tag of the message that was sealed last. */
  void copyTag(byte[] target, int targetOffset);

  /**
   * Verifies and decrypts the input into {@code out}. If the tag is wrong, returns false and fills
   * the output range with zeros.
   */
  boolean open(byte[] in, int offset, int length, byte[] tag, byte[] out, int outOffset);

  /** Wipes the key. */
  @Override
  void close();

  static void requireKey(byte[] key) {
    if (key.length != KEY_LENGTH) {
      throw new IllegalArgumentException("AES-256-GCM key must have 32 bytes: " + key.length);
    }
  }

  static void requireNonce(byte[] nonce) {
    if (nonce.length != NONCE_LENGTH) {
      throw new IllegalArgumentException("AES-256-GCM nonce must have 12 bytes: " + nonce.length);
    }
  }

  static void requireTag(byte[] tag) {
    if (tag.length != TAG_LENGTH) {
      throw new IllegalArgumentException("AES-256-GCM tag must have 16 bytes: " + tag.length);
    }
  }
}
