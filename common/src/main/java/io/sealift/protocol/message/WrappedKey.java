package io.sealift.protocol.message;

import io.sealift.model.KeyId;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * A data key that was wrapped by a key of one region's key service. It can be unwrapped only there,
 * and only with the encryption context (associated data) that was given when it was wrapped.
 *
 * @param keyId the wrapping key
 * @param keyVersion the version of the wrapping key, from 1
 * @param blob the wrapped key, or Vault's ciphertext of it, in base64; at most 4096 characters
 */
public record WrappedKey(KeyId keyId, int keyVersion, String blob) {
  /**
   * The prefix of every ciphertext from Vault's transit engine. Its length is a multiple of 3, so
   * all such ciphertexts also share a prefix in base64, and can be recognized without decoding.
   */
  public static final String VAULT_PREFIX = "vault:";

  private static final String VAULT_PREFIX_BASE64 =
      Base64.getEncoder().encodeToString(VAULT_PREFIX.getBytes(StandardCharsets.US_ASCII));
  private static final int MAX_BLOB_CHARACTERS = 4096;

  public WrappedKey {
    if (keyVersion < 1) {
      throw new IllegalArgumentException("key version must be 1 or more: " + keyVersion);
    }
    if (blob.isEmpty() || blob.length() > MAX_BLOB_CHARACTERS) {
      throw new IllegalArgumentException(
          "wrapped key must have 1 to 4096 characters: " + blob.length());
    }
  }

  /**
   * Whether the blob has a second layer of encryption, by Vault, on top of the key ring's.
   * Unwrapping it then needs a call to Vault.
   */
  public boolean needsVault() {
    return blob.startsWith(VAULT_PREFIX_BASE64);
  }
}
