package io.sealift.cipher;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Seals or opens the messages of one upload or one download. A message is its ciphertext and a tag.
 *
 * <p>Each transfer has its own key, and the number of a message is its nonce. So no nonce is used
 * twice, and a message that was altered, moved, repeated or left out does not open. Confined to one
 * thread.
 */
public final class TransferCipher implements AutoCloseable {
  public static final int KEY_LENGTH = AeadCipher.KEY_LENGTH;

  /** How much longer a sealed message is than its plain bytes. */
  public static final int OVERHEAD = AeadCipher.TAG_LENGTH;

  private static final byte[] NO_DATA = {};

  // The first four bytes of a nonce.
  private static final int MESSAGES = 0;
  private static final int FINGERPRINTS = 1;

  private final AeadCipher cipher;
  private final byte[] equalBlocks;
  private long number;

  /** Starts with message 0. The key must not be used for another transfer. */
  public TransferCipher(byte[] key) {
    this(key, new BitSet());
  }

  /**
   * Starts a transfer that omits these blocks. Their numbers are the associated data of each
   * message. Otherwise, a relay could move blocks by naming other ones as equal.
   */
  public TransferCipher(byte[] key, BitSet equal) {
    this.equalBlocks = new byte[equal.cardinality() * Integer.BYTES];
    ByteBuffer.wrap(equalBlocks).asIntBuffer().put(equal.stream().toArray());
    this.cipher = AeadEngine.best().create(key);
  }

  /** Seals the next message into the first {@code length + OVERHEAD} bytes of {@code sealed}. */
  public void seal(byte[] plain, int length, byte[] sealed) {
    begin();
    cipher.seal(plain, 0, length, sealed, 0);
    cipher.copyTag(sealed, length);
  }

  /**
   * Opens the next message. Returns false if this is another message, or if it was altered.
   *
   * @param sealed starts with the message of {@code length + OVERHEAD} bytes
   */
  public boolean open(byte[] sealed, int length, byte[] plain) {
    begin();
    byte[] tag = Arrays.copyOfRange(sealed, length, length + OVERHEAD);
    return cipher.open(sealed, 0, length, tag, plain, 0);
  }

  /**
   * Computes the fingerprint of a block: the tag that it has under another nonce than all messages.
   * The ciphertext, which is overwritten in {@code scratch}, never leaves this process.
   *
   * @param target receives {@link #OVERHEAD} bytes
   */
  public void fingerprint(int block, byte[] plain, int length, byte[] scratch, ByteBuffer target) {
    cipher.begin(nonce(FINGERPRINTS, block), NO_DATA);
    cipher.seal(plain, 0, length, scratch, 0);
    cipher.copyTag(scratch, 0);
    target.put(scratch, 0, OVERHEAD);
  }

  private void begin() {
    cipher.begin(nonce(MESSAGES, number), equalBlocks);
    number++;
  }

  private static byte[] nonce(int purpose, long number) {
    return ByteBuffer.allocate(AeadCipher.NONCE_LENGTH).putInt(purpose).putLong(number).array();
  }

  /** Wipes the key. */
  @Override
  public void close() {
    cipher.close();
  }
}
