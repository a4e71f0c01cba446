package io.sealift.security.signature;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Static methods that compute and compare HMACs (RFC 2104). */
public final class Hmacs {
  private Hmacs() {}

  /** The HMAC-SHA256 of these lines, as 64 lower-case hexadecimal digits. */
  public static String hmacSha256Hex(String secret, String... lines) {
    return HexFormat.of().formatHex(hmacSha256(secret.getBytes(StandardCharsets.UTF_8), lines));
  }

  /** HMAC-SHA256 of the lines in UTF-8, joined by line feeds. */
  public static byte[] hmacSha256(byte[] secret, String... lines) {
    return hmac("HmacSHA256", secret, String.join("\n", lines));
  }

  public static String hmacSha1Base64(String secret, String message) {
    return Base64.getEncoder()
        .encodeToString(hmac("HmacSHA1", secret.getBytes(StandardCharsets.UTF_8), message));
  }

  private static byte[] hmac(String algorithm, byte[] secret, String message) {
    try {
      Mac mac = Mac.getInstance(algorithm);
      mac.init(new SecretKeySpec(secret, algorithm));
      return mac.doFinal(message.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no " + algorithm, e);
    }
  }

  /** Compares in constant time. */
  public static boolean equal(String expected, String actual) {
    return MessageDigest.isEqual(
        expected.getBytes(StandardCharsets.UTF_8), actual.getBytes(StandardCharsets.UTF_8));
  }
}
