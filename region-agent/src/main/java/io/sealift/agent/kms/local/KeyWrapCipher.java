package io.sealift.agent.kms.local;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.Hkdf;
import io.sealift.model.KeyId;
import io.sealift.security.cipher.AesGcm;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * Wraps data keys with one version of a key from the key ring. Each call derives a new AES key, so
 * that any number of calls stays within the limits of GCM.
 *
 * <pre>
 *   offset  length  field (base64 of these n+61 bytes is the blob)
 *        0       1  format version, 1
 *        1      32  salt
 *       33      12  nonce
 *       45    n+16  AES-256-GCM of the n bytes, tag included
 *
 *   key  = HKDF-SHA256(key, salt, "sealift/1/wrap" ‖ 0 ‖ key id ‖ 0 ‖ u32 key version)
 *   data = the encryption context
 * </pre>
 */
final class KeyWrapCipher {
  private static final String LABEL = "sealift/1/wrap";
  private static final byte VERSION = 1;
  private static final int SALT_LENGTH = 32;
  private static final int CIPHERTEXT_OFFSET = 1 + SALT_LENGTH + AesGcm.NONCE_LENGTH;

  private final byte[] info;
  private final byte[] material;

  KeyWrapCipher(KeyId keyId, int keyVersion, byte[] material) {
    byte[] label = (LABEL + "\0" + keyId + "\0").getBytes(StandardCharsets.US_ASCII);
    this.info =
        ByteBuffer.allocate(label.length + Integer.BYTES).put(label).putInt(keyVersion).array();
    this.material = material;
  }

  String seal(byte[] plaintext, byte[] context, SecureRandom random) {
    byte[] salt = new byte[SALT_LENGTH];
    byte[] nonce = new byte[AesGcm.NONCE_LENGTH];
    random.nextBytes(salt);
    random.nextBytes(nonce);
    byte[] key = Hkdf.derive(material, salt, info, DataKey.LENGTH);
    byte[] sealed = AesGcm.seal(key, nonce, context, plaintext);
    Arrays.fill(key, (byte) 0);
    ByteBuffer blob = ByteBuffer.allocate(CIPHERTEXT_OFFSET + sealed.length);
    blob.put(VERSION).put(salt).put(nonce).put(sealed);
    return Base64.getEncoder().encodeToString(blob.array());
  }

  /**
   * Returns the plain bytes. Empty if the blob is malformed or altered, or belongs to another key,
   * purpose or context.
   */
  Optional<byte[]> open(String blob, byte[] context) {
    byte[] bytes = decode(blob);
    if (bytes.length < CIPHERTEXT_OFFSET + AesGcm.TAG_LENGTH || bytes[0] != VERSION) {
      return Optional.empty();
    }
    byte[] salt = Arrays.copyOfRange(bytes, 1, 1 + SALT_LENGTH);
    byte[] nonce = Arrays.copyOfRange(bytes, 1 + SALT_LENGTH, CIPHERTEXT_OFFSET);
    byte[] key = Hkdf.derive(material, salt, info, DataKey.LENGTH);
    Optional<byte[]> plaintext = AesGcm.open(key, nonce, context, bytes, CIPHERTEXT_OFFSET);
    Arrays.fill(key, (byte) 0);
    return plaintext;
  }

  private static byte[] decode(String blob) {
    try {
      return Base64.getDecoder().decode(blob);
    } catch (IllegalArgumentException e) {
      return new byte[0];
    }
  }
}
