package io.sealift.operations.backup;

import io.sealift.security.cipher.PublicKeyCipher;
import io.sealift.security.signature.Hashes;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The secret that opens all backups of a cluster. Only the administrator has it. Its text is {@code
 * slr1-}, 32 random bytes in hexadecimal, and four digits of their SHA-256, which find a typo.
 * Immutable.
 */
public final class RecoveryKey {
  /** Begins the text of each key. */
  public static final String PREFIX = "slr1-";

  private static final String FORM = PREFIX + "[0-9a-f]{68}";

  private static final int LENGTH = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final byte[] secret;

  private RecoveryKey(byte[] secret) {
    this.secret = secret;
  }

  public static RecoveryKey draw() {
    byte[] secret = new byte[LENGTH];
    RANDOM.nextBytes(secret);
    return new RecoveryKey(secret);
  }

  /** Finds the key in a text, such as a command's saved output. Empty if it has none, or a typo. */
  public static Optional<RecoveryKey> in(String text) {
    Matcher found = Pattern.compile(FORM).matcher(text);
    if (!found.find()) {
      return Optional.empty();
    }
    String digits = found.group().substring(PREFIX.length(), PREFIX.length() + 2 * LENGTH);
    return Optional.of(new RecoveryKey(HexFormat.of().parseHex(digits)))
        .filter(key -> key.text().equals(found.group()));
  }

  public String text() {
    return PREFIX + HexFormat.of().formatHex(secret) + Hashes.sha256Hex(secret).substring(0, 4);
  }

  /**
   * Ends a join token with a key for that one join. It has no prefix, so nobody takes it for
   * theirs.
   */
  public String tokenSuffix() {
    return "." + text().substring(PREFIX.length());
  }

  /** Returns the key at the end of a join token, if it has one. */
  public static Optional<RecoveryKey> inToken(String token) {
    return in(PREFIX + token.substring(token.lastIndexOf('.') + 1));
  }

  public PublicRecoveryKey publicHalf() {
    return new PublicRecoveryKey(
        HexFormat.of().formatHex(PublicKeyCipher.publicKey(decryptionSecret())),
        signer().publicKey(),
        headOffice().publicKey());
  }

  /**
   * The head office signs its backups with this key, which opens nothing. It is derived, so the
   * recovery key alone recognises these backups, under any certificate authority.
   */
  public BackupSigner headOffice() {
    return BackupSigner.derived(secret, "head-office");
  }

  /** Shows a coordinator that the administrator has this key, and does not reveal it. */
  public String proof() {
    return signer().sign(PublicRecoveryKey.PROOF, "");
  }

  BackupSigner signer() {
    return BackupSigner.derived(secret, "administrator");
  }

  byte[] decryptionSecret() {
    return Hashes.hmacSha256(secret, "sealift/1/backup-encryption");
  }

  @Override
  public String toString() {
    return "RecoveryKey[redacted]";
  }
}
