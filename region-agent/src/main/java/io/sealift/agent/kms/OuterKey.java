package io.sealift.agent.kms;

import io.sealift.protocol.message.WrappedKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * A key outside Sealift, which encrypts wrapped keys once more. Sealift never creates, rotates or
 * deletes it. Safe for use by many threads.
 */
public interface OuterKey {
  /** Returns one line of ASCII. */
  String seal(byte[] plain, byte[] context) throws KmsException;

  /**
   * Decrypts the result of {@link #seal}.
   *
   * @throws KmsException {@code KEY_NOT_FOUND} if the key, the text or the context does not match;
   *     else an outage
   */
  byte[] open(String sealed, byte[] context) throws KmsException;

  /** Whether the last call failed because of an outage. Makes no call. */
  boolean isUnavailable();

  /**
   * Returns why the key does not open this text, in one line. May be called often: the answer can
   * be a minute old. From now on, each call is an outage while this text does not open.
   */
  Optional<String> problem(String sealed, byte[] context);

  /** Whether these bytes start like a result of {@link #seal}. */
  static boolean hasSealed(byte[] bytes) {
    byte[] start = WrappedKey.VAULT_START.getBytes(StandardCharsets.US_ASCII);
    return Arrays.equals(start, Arrays.copyOf(bytes, start.length));
  }
}
