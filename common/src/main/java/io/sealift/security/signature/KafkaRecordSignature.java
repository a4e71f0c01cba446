package io.sealift.security.signature;

import io.sealift.model.digest.Hashes;

/**
 * The signature of a record on {@code sealift.copy-requests}, in three record headers of UTF-8
 * text. It covers {@code SEALIFT-RECORD-V1 \n topic \n access key id \n date \n
 * hex(SHA-256(value))}. It is an HMAC-SHA256 with the access key's secret. If a record is sent
 * twice, its request token makes it count once.
 */
public final class KafkaRecordSignature {
  /** Header with the id of the access key that signed the record. */
  public static final String ACCESS_KEY_ID = "sealift-access-key-id";

  /** Header with the time of the signature, as {@code yyyy-MM-ddTHH:mm:ssZ}. */
  public static final String DATE = "sealift-date";

  /** Header with the signature, in lower-case hexadecimal. */
  public static final String SIGNATURE = "sealift-signature";

  private KafkaRecordSignature() {}

  public static String sign(
      String secret, String topic, String accessKeyId, String date, byte[] value) {
    return Hmacs.hmacSha256Hex(
        secret, "SEALIFT-RECORD-V1", topic, accessKeyId, date, Hashes.sha256Hex(value));
  }

  /** Whether two signatures are equal. Compares in constant time. */
  public static boolean equal(String expected, String actual) {
    return Hmacs.equal(expected, actual);
  }
}
