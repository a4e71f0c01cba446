package io.sealift.security.cipher;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Seals and opens the messages of one upload or one download, for one of its two sides.
 *
 * <p>Each transfer has its own key. The nonce of a message is its direction and its number. So no
 * nonce is used twice, and a message that was altered, moved, repeated, reflected or left out does
 * not open. Confined to one thread.
 */
public final class TransferCipher implements AutoCloseable {
  public static final int KEY_LENGTH = AeadCipher.KEY_LENGTH;

  /** The length of a message's tag, in bytes. */
  public static final int TAG_LENGTH = AeadCipher.TAG_LENGTH;

  // A message's direction, which forms the first four bytes of its nonce.
  private static final int FROM_CLIENT = 0;

  private static final int FROM_AGENT = 1;

  private final AeadCipher cipher;
  private final int sendDirection;
  private final int receiveDirection;
  private long sentCount;
  private long receivedCount;

  private TransferCipher(byte[] key, int sendDirection, int receiveDirection) {
    this.cipher = AeadEngine.best().create(key);
    this.sendDirection = sendDirection;
    this.receiveDirection = receiveDirection;
  }

  /**
   * Creates the cipher for the client's side of a transfer. The key must not be used for another
   * transfer.
   */
  public static TransferCipher ofClient(byte[] key) {
    return new TransferCipher(key, FROM_CLIENT, FROM_AGENT);
  }

  /**
   * Creates the cipher for the agent's side of a transfer. The key must not be used for another
   * transfer.
   */
  public static TransferCipher ofAgent(byte[] key) {
    return new TransferCipher(key, FROM_AGENT, FROM_CLIENT);
  }

  /**
   * Encrypts the first {@code length} bytes of {@code plaintext} as the next message. Writes the
   * ciphertext and then the tag into {@code sealed} at {@code offset}.
   *
   * @param associatedData data that is authenticated but not encrypted
   */
  public void seal(byte[] associatedData, byte[] plaintext, int length, byte[] sealed, int offset) {
    cipher.begin(nonce(sendDirection, sentCount++), associatedData);
    cipher.seal(plaintext, 0, length, sealed, offset);
    cipher.copyTag(sealed, offset + length);
  }

  /**
   * Opens the other side's next message. Returns false if the message is out of sequence or was
   * altered.
   *
   * @param sealed starts with {@code length} bytes of ciphertext and the tag
   */
  public boolean open(byte[] associatedData, byte[] sealed, int length, byte[] plaintext) {
    cipher.begin(nonce(receiveDirection, receivedCount++), associatedData);
    byte[] tag = Arrays.copyOfRange(sealed, length, length + TAG_LENGTH);
    return cipher.open(sealed, 0, length, tag, plaintext, 0);
  }

  private static byte[] nonce(int direction, long sequenceNumber) {
    return ByteBuffer.allocate(AeadCipher.NONCE_LENGTH)
        .putInt(direction)
        .putLong(sequenceNumber)
        .array();
  }

  /** Wipes the key. */
  @Override
  public void close() {
    cipher.close();
  }
}
