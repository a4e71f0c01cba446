package io.sealift.security.recovery;

import io.sealift.model.digest.Hashes;
import io.sealift.security.cipher.PublicKeyCipher;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The public half of a recovery key, which the machines keep. It cannot decrypt a backup.
 *
 * @param encryption backups are encrypted to this X25519 key, in hexadecimal
 * @param administrator checks the signatures of the recovery key; Ed25519, X.509 encoding in base64
 * @param headOffice checks the head office's backups, in the same encoding
 */
public record PublicRecoveryKey(String encryption, String administrator, String headOffice) {
  static final String PROOF_PURPOSE = "sealift/1/recovery-key-proof";

  public PublicRecoveryKey {
    if (!encryption.matches("[0-9a-f]{64}")
        || !administrator.matches(BackupSigner.PUBLIC_KEY_REGEX)
        || !headOffice.matches(BackupSigner.PUBLIC_KEY_REGEX)) {
      throw new IllegalArgumentException("the public half of the recovery key is malformed");
    }
  }

  /** Returns the key's fingerprint, as 32 hexadecimal digits. */
  public String fingerprint() {
    return Hashes.shortSha256Hex(text().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Whether the signature, made by {@link RecoveryKey#proof}, proves possession of the private
   * recovery key.
   */
  public boolean isProvenBy(String proof) {
    return BackupSigner.verifies(administrator, PROOF_PURPOSE, "", proof);
  }

  String text() {
    return String.join("\n", encryption, administrator, headOffice);
  }

  public OutputStream encrypt(byte[] context, OutputStream target) throws IOException {
    return PublicKeyCipher.encrypt(HexFormat.of().parseHex(encryption), context, target);
  }
}
