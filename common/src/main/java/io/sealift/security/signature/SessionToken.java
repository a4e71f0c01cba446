package io.sealift.security.signature;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The token of a signed-in browser. Its text is {@code sealift-session1.<access key id>.<session
 * id>.<beginning>.<expiry>.<signature>}, with times in epoch seconds. The signature covers {@code
 * SEALIFT-SESSION-V1} and these four fields, joined by line feeds. It is an HMAC-SHA256 with the
 * access key's secret, like that of a {@link BearerToken}, but the different first line keeps one
 * kind of token from passing as the other. The token is valid only together with {@link
 * #pageSecret}. It must not be logged.
 *
 * @param sessionId stays the same when the token is renewed; signing out ends the session with this
 *     id
 * @param signedInAt when the user signed in
 * @param signature lower-case hexadecimal
 */
public record SessionToken(
    String accessKeyId, String sessionId, Instant signedInAt, Instant expires, String signature) {
  // Only characters that are allowed in a cookie's value.
  private static final Pattern KEY_ID = Pattern.compile("[A-Za-z0-9._~+/=@-]{1,128}");
  private static final TokenFormat FORMAT =
      new TokenFormat(
          "sealift-session1",
          "SEALIFT-SESSION-V1",
          KEY_ID.pattern(),
          TokenFormat.RANDOM_ID,
          TokenFormat.TIME,
          TokenFormat.TIME);

  public static SessionToken of(
      AccessKey key, String sessionId, Instant signedInAt, Instant expires) {
    return new SessionToken(
        key.id(),
        sessionId,
        signedInAt,
        expires,
        FORMAT.sign(key.secret(), key.id(), sessionId, signedInAt, expires));
  }

  /** Whether the access key id has a format that a session token can hold. */
  public static boolean supportsKeyId(String accessKeyId) {
    return KEY_ID.matcher(accessKeyId).matches();
  }

  public static Optional<SessionToken> parse(String text) {
    return FORMAT
        .parse(text)
        .map(matcher ->
            new SessionToken(
                matcher.group(1),
                matcher.group(2),
                TokenFormat.parseTime(matcher.group(3)),
                TokenFormat.parseTime(matcher.group(4)),
                matcher.group(5)));
  }

  public SessionToken withExpiry(Instant newExpiry, String secret) {
    return of(new AccessKey(accessKeyId, secret), sessionId, signedInAt, newExpiry);
  }

  public String text() {
    return FORMAT.format(accessKeyId, sessionId, signedInAt, expires, signature);
  }

  /**
   * Derives the session's second secret, which the console's page sends in a header. Browsers send
   * a cookie to every port of a host, so another server on that host can learn the session token,
   * but not this secret. Renewing the token does not change this secret.
   */
  public String pageSecret(String secret) {
    return Hmacs.hmacSha256Hex(
        secret,
        "SEALIFT-PAGE-V1",
        accessKeyId,
        sessionId,
        String.valueOf(signedInAt.getEpochSecond()));
  }

  /**
   * Whether {@code candidate} equals this session's {@link #pageSecret}. Compares in constant time.
   *
   * @param secret the secret of the session's access key
   */
  public boolean hasPageSecret(String secret, String candidate) {
    return Hmacs.equal(pageSecret(secret), candidate);
  }

  /** Whether the token was signed with this secret. Compares in constant time. */
  public boolean isSignedWith(String secret) {
    return Hmacs.equal(FORMAT.sign(secret, accessKeyId, sessionId, signedInAt, expires), signature);
  }

  @Override
  public String toString() {
    return "SessionToken[" + accessKeyId + ", " + expires + "]";
  }
}
