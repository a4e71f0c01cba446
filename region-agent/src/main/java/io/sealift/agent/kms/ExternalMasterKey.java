package io.sealift.agent.kms;

import io.sealift.protocol.message.WrappedKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * A key in an external service, such as Vault, that adds a second layer of encryption to wrapped
 * data keys and protects the key ring. Sealift never creates, rotates or deletes it. Safe for use
 * by many threads.
 */
public interface ExternalMasterKey {
  /**
   * Encrypts the bytes, bound to the context, and returns the ciphertext as one line of ASCII.
   *
   * @throws KmsException with {@code KEY_NOT_FOUND} if the key does not exist, or else {@code
   *     KEY_SERVICE_UNAVAILABLE}
   */
  String seal(byte[] plaintext, byte[] context) throws KmsException;

  /**
   * Decrypts the result of {@link #seal}.
   *
   * @throws KmsException {@code KEY_NOT_FOUND} if the key, the text or the context does not match;
   *     {@code KEY_SERVICE_UNAVAILABLE} in an outage of the external service
   */
  byte[] open(String sealed, byte[] context) throws KmsException;

  /**
   * Whether the last request to the external key service failed because of an outage. Sends no
   * request itself.
   */
  boolean isUnavailable();

  /**
   * Checks that this key can decrypt {@code sealed}, and returns a one-line reason if it cannot.
   * The result is cached for up to a minute. While this check fails, failures to decrypt other
   * ciphertexts are treated as an outage.
   */
  Optional<String> findProblem(String sealed, byte[] context);

  /** Whether these bytes start like a result of {@link #seal}. */
  static boolean isCiphertext(byte[] bytes) {
    byte[] prefix = WrappedKey.VAULT_PREFIX.getBytes(StandardCharsets.US_ASCII);
    return Arrays.equals(prefix, Arrays.copyOf(bytes, prefix.length));
  }
}
