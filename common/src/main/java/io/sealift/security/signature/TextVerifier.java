package io.sealift.security.signature;

import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.util.Base64;
import java.util.List;

/** Checks the signatures of a {@link TextSigner}. It holds no secret. */
public record TextVerifier(List<PublicKey> keys) {
  public TextVerifier {
    keys = List.copyOf(keys);
  }

  /**
   * Reads the result of {@link #encoded}.
   *
   * @throws IllegalArgumentException if a text is not an Ed25519 public key
   */
  public static TextVerifier of(List<String> encoded) {
    return new TextVerifier(encoded.stream().map(Ed25519::decode).toList());
  }

  /** Returns the keys as text, the newest first. */
  public List<String> encoded() {
    return keys.stream().map(Ed25519::encode).toList();
  }

  /**
   * Whether one of the keys has signed the text for this purpose. False for a malformed signature.
   */
  public boolean verifies(String purpose, String text, String signature) {
    byte[] decoded;
    try {
      decoded = Base64.getDecoder().decode(signature);
    } catch (IllegalArgumentException e) {
      return false;
    }
    return keys.stream().anyMatch(key -> Ed25519.verifies(key, message(purpose, text), decoded));
  }

  static byte[] message(String purpose, String text) {
    return (purpose + "\n" + text).getBytes(StandardCharsets.UTF_8);
  }
}
