package io.sealift.security.signature;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats, parses and signs one kind of token. The text is a prefix, the fields and the signature,
 * joined by dots. The signature is an HMAC-SHA256 of the purpose and the fields, where the purpose
 * is a constant for each kind, so that a token cannot pass as another kind. Times are in epoch
 * seconds. Thread-safe.
 */
final class TokenFormat {
  static final String KEY_ID = "[\\x21-\\x7e]{1,128}";
  static final String RANDOM_ID = "[a-z0-9]{8,64}";
  static final String TIME = "[0-9]{1,11}";

  private final String prefix;
  private final String purpose;
  private final Pattern pattern;

  /**
   * Defines a token format.
   *
   * @param prefix the start of the token's text, such as {@code sealift1}
   * @param purpose the first line of the signed text, such as {@code SEALIFT-TOKEN-V1}
   * @param fields a regular expression without capturing groups for each field
   */
  TokenFormat(String prefix, String purpose, String... fields) {
    this.prefix = prefix;
    this.purpose = purpose;
    this.pattern =
        Pattern.compile(prefix + "\\.(" + String.join(")\\.(", fields) + ")\\.([0-9a-f]{64})");
  }

  /**
   * Matches a token's text. The matcher has a group for each field, and a last one for the
   * signature.
   */
  Optional<Matcher> parse(String text) {
    Matcher matcher = pattern.matcher(text);
    return matcher.matches() ? Optional.of(matcher) : Optional.empty();
  }

  static Instant parseTime(String field) {
    return Instant.ofEpochSecond(Long.parseLong(field));
  }

  String format(Object... fieldsAndSignature) {
    return join(".", prefix, fieldsAndSignature);
  }

  String sign(String secret, Object... fields) {
    return Hmacs.hmacSha256Hex(secret, join("\n", purpose, fields));
  }

  private static String join(String separator, String first, Object... fields) {
    StringBuilder text = new StringBuilder(first);
    for (Object field : fields) {
      text.append(separator)
          .append(field instanceof Instant instant ? instant.getEpochSecond() : field);
    }
    return text.toString();
  }
}
