package io.sealift.security.recovery;

import io.sealift.model.digest.Hashes;
import io.sealift.security.cipher.PublicKeyCipher;
import io.sealift.security.signature.Hmacs;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The secret that opens all backups of a cluster. Only the administrator has it. Its text is {@code
 * slr1-}, 32 random bytes in hexadecimal, and four digits of their SHA-256 as a checksum against
 * typos. Immutable.
 */
public final class RecoveryKey {
  /** The prefix of a recovery key in text form. */
  public static final String PREFIX = "slr1-";

  /**
   * Precedes the key in the coordinator's file, which a command must not take for a user's copy.
   */
  public static final String HEAD_OFFICE_LABEL = "Copy only this key: ";

  private static final String REGEX = PREFIX + "[0-9a-f]{68}";

  private static final int SECRET_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final byte[] secret;

  private RecoveryKey(byte[] secret) {
    this.secret = secret;
  }

  public static RecoveryKey generate() {
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return new RecoveryKey(secret);
  }

  /**
   * Extracts a recovery key from text, such as a command's saved output. Returns empty if the text
   * contains no key, or the key has a typo.
   */
  public static Optional<RecoveryKey> findIn(String text) {
    Matcher matcher = Pattern.compile(REGEX).matcher(text);
    if (!matcher.find()) {
      return Optional.empty();
    }
    String digits = matcher.group().substring(PREFIX.length(), PREFIX.length() + 2 * SECRET_BYTES);
    RecoveryKey key = new RecoveryKey(HexFormat.of().parseHex(digits));
    return key.text().equals(matcher.group()) ? Optional.of(key) : Optional.empty();
  }

  public String text() {
    return PREFIX + HexFormat.of().formatHex(secret) + Hashes.sha256Hex(secret).substring(0, 4);
  }

  /**
   * Formats this key for appending to a join token. Meant for a temporary key that is used for one
   * join only. The usual prefix is omitted, so that users do not mistake it for their recovery key.
   */
  public String tokenSuffix() {
    return "." + text().substring(PREFIX.length());
  }

  /**
   * Returns the recovery key that follows the last dot of a join token, or empty if that part is
   * not a valid key.
   */
  public static Optional<RecoveryKey> findInToken(String token) {
    return findIn(PREFIX + token.substring(token.lastIndexOf('.') + 1));
  }

  public PublicRecoveryKey publicHalf() {
    return new PublicRecoveryKey(
        HexFormat.of().formatHex(PublicKeyCipher.publicKey(decryptionSecret())),
        signer().publicKey(),
        headOfficeSigner().publicKey());
  }

  /**
   * Returns the key that signs the head office's backups. It cannot decrypt them. It is derived
   * from the recovery key, so a restore can verify these backups without any certificate.
   */
  public BackupSigner headOfficeSigner() {
    return BackupSigner.derive(secret, "head-office");
  }

  /**
   * Returns a signature that proves to a coordinator that the administrator has this key, without
   * revealing the key.
   */
  public String proof() {
    return signer().sign(PublicRecoveryKey.PROOF_PURPOSE, "");
  }

  BackupSigner signer() {
    return BackupSigner.derive(secret, "administrator");
  }

  public byte[] decryptionSecret() {
    return Hmacs.hmacSha256(secret, "sealift/1/backup-encryption");
  }

  @Override
  public String toString() {
    return "RecoveryKey[redacted]";
  }
}
