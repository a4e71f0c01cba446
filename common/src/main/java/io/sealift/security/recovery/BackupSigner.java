package io.sealift.security.recovery;

import io.sealift.security.signature.Hmacs;
import io.sealift.security.signature.TextSigner;
import io.sealift.security.signature.TextVerifier;
import java.util.HexFormat;
import java.util.List;

/**
 * An Ed25519 key that proves who made a backup.
 *
 * @param secret 32 bytes in hexadecimal
 */
public record BackupSigner(String secret) {
  /** The regular expression of {@link #publicKey}. */
  static final String PUBLIC_KEY_REGEX = "[A-Za-z0-9+/]{59}=";

  public BackupSigner {
    if (!secret.matches("[0-9a-f]{64}")) {
      throw new IllegalArgumentException("a signing key must have 64 hexadecimal digits");
    }
  }

  /**
   * Derives a signing key for one role, such as the head office, from a master secret. The derived
   * key reveals neither the secret nor the keys of other roles.
   */
  public static BackupSigner derive(byte[] secret, String role) {
    return new BackupSigner(
        HexFormat.of().formatHex(Hmacs.hmacSha256(secret, "sealift/1/backup-signer", role)));
  }

  /** Returns the public key in X.509 encoding, as base64. */
  public String publicKey() {
    return textSigner().verifier().encoded().get(0);
  }

  public String sign(String purpose, String text) {
    return textSigner().sign(purpose, text);
  }

  /** Whether the signature is valid. Returns false for a malformed key or signature. */
  public static boolean verifies(String publicKey, String purpose, String text, String signature) {
    try {
      return TextVerifier.of(List.of(publicKey)).verifies(purpose, text, signature);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private TextSigner textSigner() {
    return new TextSigner(List.of(HexFormat.of().parseHex(secret)));
  }

  @Override
  public String toString() {
    return "BackupSigner[redacted]";
  }
}
