package io.sealift.signature;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The secret part of a link that signs a browser in. Its text is {@code sealift-link1.<access key
 * id>.<link id>.<expiry, epoch seconds>.<signature>}. The signature covers {@code SEALIFT-LINK-V1}
 * and these three fields, like that of a {@link BearerToken}. It must not be logged.
 *
 * @param signature lower-case hexadecimal
 */
public record SignInLink(String accessKeyId, String linkId, Instant expires, String signature) {
  private static final Pattern FORM =
      Pattern.compile(
          "sealift-link1\\.([\\x21-\\x7e]{1,128})\\.([a-z0-9]{8,64})\\.([0-9]{1,11})\\.([0-9a-f]{64})");

  public static SignInLink of(AccessKey key, String linkId, Instant expires) {
    return new SignInLink(key.id(), linkId, expires, sign(key.secret(), key.id(), linkId, expires));
  }

  public static Optional<SignInLink> parse(String text) {
    Matcher form = FORM.matcher(text);
    return form.matches()
        ? Optional.of(
            new SignInLink(
                form.group(1),
                form.group(2),
                Instant.ofEpochSecond(Long.parseLong(form.group(3))),
                form.group(4)))
        : Optional.empty();
  }

  public String text() {
    return "sealift-link1.%s.%s.%d.%s"
        .formatted(accessKeyId, linkId, expires.getEpochSecond(), signature);
  }

  /** Whether the link was signed with this secret. Compares in constant time. */
  public boolean isSignedWith(String secret) {
    return Hashes.equal(sign(secret, accessKeyId, linkId, expires), signature);
  }

  private static String sign(String secret, String accessKeyId, String linkId, Instant expires) {
    return Hashes.hmacSha256Hex(
        secret, "SEALIFT-LINK-V1", accessKeyId, linkId, String.valueOf(expires.getEpochSecond()));
  }

  @Override
  public String toString() {
    return "SignInLink[" + accessKeyId + ", " + expires + "]";
  }
}
