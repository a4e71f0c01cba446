package io.sealift.coordinator.account;

import io.sealift.coordinator.account.CredentialLookup.Credential;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.model.ReadableTime;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.BearerToken;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Creates and checks bearer tokens. Tokens are not stored. A token is valid until it expires, or
 * until its access key is disabled or deleted. Safe for use by many threads.
 */
public final class TokenAuthenticator {
  /** The longest lifetime of a token. Tokens that clients create themselves have the same limit. */
  public static final Duration MAX_VALIDITY = Duration.ofHours(1);

  private static final String SCHEME = "Bearer ";

  private final ClusterStateReplica replica;
  private final CredentialLookup credentials;

  TokenAuthenticator(ClusterStateReplica replica, CredentialLookup credentials) {
    this.replica = replica;
    this.credentials = credentials;
  }

  public static boolean isToken(String authorization) {
    return authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
  }

  /**
   * Creates a token for the access key that signed the request. Empty if the request itself used a
   * token or a session.
   */
  public Optional<BearerToken> create(CallerIdentity identity, Instant expires) {
    Credential credential = credentials.read(replica, identity.accessKeyId());
    return credential.identity().equals(Optional.of(identity))
        ? Optional.of(
            BearerToken.of(
                new AccessKey(identity.accessKeyId(), credential.signInSecret()), expires))
        : Optional.empty();
  }

  /** Returns the access key id that the token claims, or an empty text if it is not a token. */
  static String claimedKeyId(String authorization) {
    return parseToken(authorization).map(BearerToken::accessKeyId).orElse("");
  }

  private static Optional<BearerToken> parseToken(String authorization) {
    return BearerToken.parse(authorization.substring(SCHEME.length()).strip());
  }

  /**
   * Checks the bearer token in an {@code Authorization} header.
   *
   * @throws RefusedException with {@code UNAUTHENTICATED} if the token is invalid, expired, or
   *     valid for too long
   */
  public AuthenticationResult authenticate(String authorization, Instant now) {
    BearerToken token =
        parseToken(authorization).orElseThrow(() -> unauthenticated("the token is invalid"));
    Credential credential = credentials.read(replica, token.accessKeyId());
    boolean isOfThisGeneration = token.isSignedWith(credential.signInSecret());
    boolean isSelfMade = token.isSignedWith(credential.secret());
    if (!(isOfThisGeneration || isSelfMade) || credential.identity().isEmpty()) {
      throw unauthenticated("the token is invalid");
    }
    if (!now.isBefore(token.expires()) || token.expires().isAfter(now.plus(MAX_VALIDITY))) {
      throw unauthenticated("the token has expired, or is valid for more than an hour");
    }
    if (!isOfThisGeneration) {
      credential.disabledAt().ifPresent(at -> requireCreatedAfter(at, token, now));
    }
    return AuthenticationResult.reusable(credential.identity().get());
  }

  /**
   * A token that a client has created shows only its expiry. It is certainly younger than the
   * disabling of its key only if it would have been valid for too long at that time. A time far
   * ahead came from a wrong clock.
   */
  private static void requireCreatedAfter(Instant disabledAt, BearerToken token, Instant now) {
    Instant lastOldExpiry = disabledAt.plus(MAX_VALIDITY);
    if (!token.expires().isAfter(lastOldExpiry) && disabledAt.isBefore(now.plus(MAX_VALIDITY))) {
      throw unauthenticated(
          "the token may be from before its access key was disabled; create one that expires after %s, or get one from POST /v1/tokens"
              .formatted(ReadableTime.utc(lastOldExpiry)));
    }
  }

  private static RefusedException unauthenticated(String text) {
    return new RefusedException(RefusalReason.UNAUTHENTICATED, "authorization", text);
  }
}
