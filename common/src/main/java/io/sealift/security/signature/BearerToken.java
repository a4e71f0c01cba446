package io.sealift.security.signature;

import java.time.Instant;
import java.util.Optional;

/**
 * A time-limited token that substitutes for an access key, for clients that cannot sign requests.
 * Its text is {@code sealift1.<access key id>.<expiry, epoch seconds>.<signature>}. The signature
 * covers {@code SEALIFT-TOKEN-V1 \n access key id \n expiry}. It is an HMAC-SHA256 with the access
 * key's secret. Anyone who has a token can use it, so it must not be logged.
 *
 * @param signature lower-case hexadecimal
 */
public record BearerToken(String accessKeyId, Instant expires, String signature) {
  private static final TokenFormat FORMAT =
      new TokenFormat("sealift1", "SEALIFT-TOKEN-V1", TokenFormat.KEY_ID, TokenFormat.TIME);

  public static BearerToken of(AccessKey key, Instant expires) {
    return new BearerToken(key.id(), expires, FORMAT.sign(key.secret(), key.id(), expires));
  }

  public static Optional<BearerToken> parse(String text) {
    return FORMAT
        .parse(text)
        .map(matcher ->
            new BearerToken(
                matcher.group(1), TokenFormat.parseTime(matcher.group(2)), matcher.group(3)));
  }

  public String text() {
    return FORMAT.format(accessKeyId, expires, signature);
  }

  /** Whether the token was signed with this secret. Compares in constant time. */
  public boolean isSignedWith(String secret) {
    return Hmacs.equal(FORMAT.sign(secret, accessKeyId, expires), signature);
  }

  @Override
  public String toString() {
    return "BearerToken[" + accessKeyId + ", " + expires + "]";
  }
}
