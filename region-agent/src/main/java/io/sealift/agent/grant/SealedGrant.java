package io.sealift.agent.grant;

import io.sealift.agent.envelope.DataKey;
import io.sealift.model.SealId;
import io.sealift.security.cipher.PublicKeyCipher;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;

/**
 * A data key on its way to one agent, as returned by {@code POST /v1/grants}.
 *
 * @param sealId identifies the encrypted snapshot data that the key decrypts
 * @param encapsulation the HPKE encapsulation, 32 bytes, base64 in JSON
 * @param ciphertext the sealed data key with its tag, 48 bytes, base64 in JSON
 */
// The arrays are not copied: a grant is short-lived and contains no readable secret.
@SuppressWarnings("ArrayRecordComponent")
public record SealedGrant(SealId sealId, byte[] encapsulation, byte[] ciphertext) {
  static final int ENCAPSULATION_LENGTH = 32;
  static final int CIPHERTEXT_LENGTH = 48;

  public SealedGrant {
    if (encapsulation.length != ENCAPSULATION_LENGTH || ciphertext.length != CIPHERTEXT_LENGTH) {
      throw new IllegalArgumentException("sealed grant must have 32 and 48 bytes");
    }
  }

  /**
   * Seals a data key for another agent. The caller must have checked that the agent may have the
   * key.
   *
   * @param recipientPublicKey the X25519 key that the agent registered, 32 bytes
   * @param ticket the text of the grant ticket, which is needed to open the grant
   * @throws IllegalArgumentException if the public key is not a usable X25519 key
   */
  public static SealedGrant seal(
      DataKey dataKey, SealId sealId, byte[] recipientPublicKey, String ticket) {
    if (recipientPublicKey.length != HpkeSuite.KEY_LENGTH) {
      throw new IllegalArgumentException(
          "grant key must have 32 bytes: " + recipientPublicKey.length);
    }
    HPKEContextWithEncapsulation sender = senderTo(recipientPublicKey);
    byte[] ciphertext =
        dataKey.withBytes(bytes -> {
          try {
            return sender.seal(HpkeSuite.associatedData(ticket), bytes);
          } catch (InvalidCipherTextException e) {
            throw new IllegalStateException("cannot seal a grant: the cipher checked a tag", e);
          }
        });
    return new SealedGrant(sealId, sender.getEncapsulation(), ciphertext);
  }

  private static HPKEContextWithEncapsulation senderTo(byte[] recipientPublicKey) {
    HPKE hpke = PublicKeyCipher.suite();
    try {
      return hpke.setupBaseS(hpke.deserializePublicKey(recipientPublicKey), HpkeSuite.info());
    } catch (IllegalStateException e) {
      // The public key is a low-order curve point, with which anyone could compute the shared
      // secret.
      throw new IllegalArgumentException("grant key is not a usable X25519 key", e);
    }
  }
}
