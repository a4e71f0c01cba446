package io.sealift.security.signature;

import java.time.Instant;
import java.util.Optional;

/**
 * The secret part of a link that signs a browser in. Its text is {@code sealift-link1.<access key
 * id>.<link id>.<expiry, epoch seconds>.<signature>}. The signature covers {@code SEALIFT-LINK-V1}
 * and these three fields, like that of a {@link BearerToken}. It must not be logged.
 *
 * @param signature lower-case hexadecimal
 */
public record SignInLink(String accessKeyId, String linkId, Instant expires, String signature) {
  private static final TokenFormat FORMAT =
      new TokenFormat(
          "sealift-link1",
          "SEALIFT-LINK-V1",
          TokenFormat.KEY_ID,
          TokenFormat.RANDOM_ID,
          TokenFormat.TIME);

  public static SignInLink of(AccessKey key, String linkId, Instant expires) {
    return new SignInLink(
        key.id(), linkId, expires, FORMAT.sign(key.secret(), key.id(), linkId, expires));
  }

  public static Optional<SignInLink> parse(String text) {
    return FORMAT
        .parse(text)
        .map(matcher ->
            new SignInLink(
                matcher.group(1),
                matcher.group(2),
                TokenFormat.parseTime(matcher.group(3)),
                matcher.group(4)));
  }

  public String text() {
    return FORMAT.format(accessKeyId, linkId, expires, signature);
  }

  /** Whether the link was signed with this secret. Compares in constant time. */
  public boolean isSignedWith(String secret) {
    return Hmacs.equal(FORMAT.sign(secret, accessKeyId, linkId, expires), signature);
  }

  @Override
  public String toString() {
    return "SignInLink[" + accessKeyId + ", " + expires + "]";
  }
}
