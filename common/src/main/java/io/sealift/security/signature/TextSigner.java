package io.sealift.security.signature;

import java.security.KeyPair;
import java.util.Base64;
import java.util.List;

/**
 * Creates signatures that, unlike those of tickets, stay valid after a restart. The keys are
 * derived from secrets that all coordinators share, so there is no further file to share or back
 * up. Safe for use by many threads.
 */
public final class TextSigner {
  private final List<KeyPair> keyPairs;

  /**
   * Derives a key pair from each secret. The first key signs. The others are older keys, and only
   * verify existing signatures.
   */
  public TextSigner(List<byte[]> secrets) {
    this.keyPairs =
        secrets.stream()
            .map(secret -> Ed25519.keyPairOf(Hmacs.hmacSha256(secret, "sealift/1/signing-key")))
            .toList();
  }

  /**
   * Returns the signature in base64.
   *
   * @param purpose one line that says what the text is for. The signature is valid only for this
   *     purpose
   */
  public String sign(String purpose, String text) {
    return Base64.getEncoder()
        .encodeToString(
            Ed25519.sign(keyPairs.get(0).getPrivate(), TextVerifier.message(purpose, text)));
  }

  public TextVerifier verifier() {
    return new TextVerifier(keyPairs.stream().map(KeyPair::getPublic).toList());
  }
}
