package io.sealift.model.digest;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Static methods that compute SHA-256 hashes. */
public final class Hashes {
  private Hashes() {}

  /** SHA-256 as 64 lower-case hexadecimal digits. */
  public static String sha256Hex(byte[] bytes) {
    return HexFormat.of().formatHex(newSha256().digest(bytes));
  }

  /** The first 32 hexadecimal digits of the SHA-256. */
  public static String shortSha256Hex(byte[] bytes) {
    return sha256Hex(bytes).substring(0, 32);
  }

  public static MessageDigest newSha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK has no SHA-256", e);
    }
  }
}
