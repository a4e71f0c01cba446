package io.sealift.security.cipher;

import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts small byte arrays with AES-256-GCM in a single call. The authentication tag
 * is appended to the ciphertext.
 */
public final class AesGcm {
  public static final int NONCE_LENGTH = 12;
  public static final int TAG_LENGTH = 16;

  private AesGcm() {}

  public static byte[] seal(byte[] key, byte[] nonce, byte[] associatedData, byte[] plaintext) {
    try {
      return newCipher(Cipher.ENCRYPT_MODE, key, nonce, associatedData).doFinal(plaintext);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot seal: the cipher refuses its input", e);
    }
  }

  /**
   * Verifies and decrypts the ciphertext and tag that start at {@code offset} in {@code sealed}.
   * Empty if they were altered, or encrypted with another key or other associated data.
   */
  public static Optional<byte[]> open(
      byte[] key, byte[] nonce, byte[] associatedData, byte[] sealed, int offset) {
    try {
      Cipher cipher = newCipher(Cipher.DECRYPT_MODE, key, nonce, associatedData);
      return Optional.of(cipher.doFinal(sealed, offset, sealed.length - offset));
    } catch (AEADBadTagException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot open: the cipher refuses its input", e);
    }
  }

  private static Cipher newCipher(int mode, byte[] key, byte[] nonce, byte[] associatedData)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, nonce));
    cipher.updateAAD(associatedData);
    return cipher;
  }
}
