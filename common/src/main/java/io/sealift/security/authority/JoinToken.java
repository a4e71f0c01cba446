package io.sealift.security.authority;

import io.sealift.model.digest.Hashes;
import io.sealift.security.tls.LeafCertificateChecker;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A token that lets one machine join a region, and pins the certificate authority that the machine
 * must trust. The format is {@code sl1.AUTHORITY.SECRET}, with both parts in base64url.
 *
 * @param authority the SHA-256 of the authority's certificate
 * @param secret 144 random bits
 */
public record JoinToken(String authority, String secret) {
  private static final Pattern TOKEN_PATTERN =
      Pattern.compile("sl1\\.([A-Za-z0-9_-]{43})\\.([A-Za-z0-9_-]{24})");
  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
  private static final int SECRET_BYTES = 18;
  private static final SecureRandom RANDOM = new SecureRandom();

  public static JoinToken create(X509Certificate authority) {
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return new JoinToken(fingerprint(authority), BASE64.encodeToString(secret));
  }

  /** Parses a token. Empty if the text has another form. */
  public static Optional<JoinToken> parse(String text) {
    Matcher matcher = TOKEN_PATTERN.matcher(text.strip());
    return matcher.matches()
        ? Optional.of(new JoinToken(matcher.group(1), matcher.group(2)))
        : Optional.empty();
  }

  private static String fingerprint(X509Certificate certificate) {
    return BASE64.encodeToString(
        HexFormat.of().parseHex(LeafCertificateChecker.sha256(certificate)));
  }

  public boolean pins(X509Certificate certificate) {
    return fingerprint(certificate).equals(authority);
  }

  public String text() {
    return "sl1.%s.%s".formatted(authority, secret);
  }

  /** Names the token without revealing it: the SHA-256 of its text, in 64 hexadecimal digits. */
  public String id() {
    return Hashes.sha256Hex(text().getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public String toString() {
    return "JoinToken[" + id() + "]";
  }
}
