package io.sealift.coordinator.account;

import io.sealift.coordinator.account.CredentialLookup.Credential;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.SessionToken;
import io.sealift.security.signature.SignInLink;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Starts, checks, renews and ends browser sessions. Safe for use by many threads.
 *
 * <p>A session's token contains the whole session, so every coordinator can check it. An ended
 * session is recorded as a used nonce until its last token expires. All coordinators read these
 * nonces. A session also ends when its access key is disabled or deleted, and enabling the key does
 * not revive it.
 */
public final class SessionAuthenticator {
  public static final Duration VALIDITY = Duration.ofMinutes(30);

  /** The longest lifetime of a session, with all renewals. */
  public static final Duration MAX_LIFETIME = Duration.ofHours(12);

  private static final Duration LINK_VALIDITY = Duration.ofMinutes(2);
  private static final Duration RENEWAL_THRESHOLD = Duration.ofMinutes(25);
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);
  // Prefixes under which ended sessions and used sign-in links are stored in the nonce cache. They
  // contain a space, so they cannot collide with the nonces of requests.
  private static final String ENDED_SESSION_PREFIX = "session ";
  private static final String USED_LINK_PREFIX = "link ";

  private final ClusterStateReplica replica;
  private final CredentialLookup credentials;
  private final NonceCache nonces;
  private final NonceLog nonceLog;

  SessionAuthenticator(
      ClusterStateReplica replica,
      CredentialLookup credentials,
      NonceCache nonces,
      NonceLog nonceLog) {
    this.replica = replica;
    this.credentials = credentials;
    this.nonces = nonces;
    this.nonceLog = nonceLog;
  }

  /**
   * Creates a token from the access key that a user has entered, without checking that key. Pass
   * the token to {@link #signIn}, which fails if the secret was wrong.
   */
  public static SessionToken unverifiedToken(AccessKey enteredKey, String sessionId, Instant now) {
    Instant signedInAt = now.truncatedTo(ChronoUnit.SECONDS);
    return SessionToken.of(enteredKey, sessionId, signedInAt, signedInAt.plus(VALIDITY));
  }

  /**
   * Verifies the access key that a user has entered, by checking the token from {@link
   * #unverifiedToken} against the stored secret. The check takes equally long for an unknown key
   * and for a wrong secret.
   *
   * @throws RefusedException with {@code UNKNOWN_ACCESS_KEY}, {@code WRONG_SIGNATURE}, {@code
   *     DISABLED_ACCESS_KEY} or {@code SUSPENDED_ACCESS_KEY}
   */
  public AuthenticationResult signIn(SessionToken token) {
    Credential credential = credentials.read(replica, token.accessKeyId());
    boolean matches = token.isSignedWith(credential.secret());
    return AuthenticationResult.reusable(credential.requireIdentity(matches, "accessKeyId"));
  }

  /**
   * Creates a one-time sign-in link for the caller's access key.
   *
   * @throws RefusedException with {@code NOT_PERMITTED} if the caller used a token or session,
   *     which could otherwise be extended indefinitely
   */
  public SignInLink createSignInLink(CallerIdentity caller, String linkId, Instant now) {
    Credential credential = credentials.read(replica, caller.accessKeyId());
    if (!caller.hasSigned() || credential.identity().isEmpty()) {
      throw RefusedException.notPermitted(
          "authorization", "links can be created only with an access key");
    }
    return SignInLink.of(
        new AccessKey(caller.accessKeyId(), credential.signInSecret()),
        linkId,
        now.plus(caller.capToKeyExpiry(LINK_VALIDITY, now)).truncatedTo(ChronoUnit.SECONDS));
  }

  /**
   * Verifies a one-time sign-in link, and marks it as used at this coordinator. The caller must
   * then call {@link Authenticator#checkReplay} to detect an earlier use at another coordinator.
   *
   * @throws RefusedException with {@code UNAUTHENTICATED} if the link is invalid, used or expired
   */
  public AuthenticationResult redeem(String text, Instant now) {
    SignInLink link = SignInLink.parse(text).orElseThrow(SessionAuthenticator::invalidLink);
    Credential credential = credentials.read(replica, link.accessKeyId());
    AuthenticationResult.SignatureInfo signatureInfo =
        new AuthenticationResult.SignatureInfo(
            link.accessKeyId(), USED_LINK_PREFIX + link.linkId(), link.expires());
    if (!link.isSignedWith(credential.signInSecret())
        || credential.identity().isEmpty()
        || !now.isBefore(link.expires())
        || link.expires().isAfter(now.plus(LINK_VALIDITY).plus(MAX_CLOCK_SKEW))
        || nonces.use(
                signatureInfo.accessKeyId(),
                signatureInfo.nonce(),
                signatureInfo.date().plus(Authenticator.MAX_CLOCK_SKEW),
                now)
            != NonceCache.UseResult.FRESH) {
      throw invalidLink();
    }
    return new AuthenticationResult(
        credential.identity().get().unsigned(), Optional.of(signatureInfo));
  }

  private static RefusedException invalidLink() {
    return new RefusedException(
            RefusalReason.UNAUTHENTICATED, "linkToken", "is invalid, used or expired")
        .remedy("for a new link", "console");
  }

  /**
   * Creates the first token of a session for a caller who has presented a valid access key or
   * sign-in link.
   */
  public SessionToken start(CallerIdentity caller, String sessionId, Instant now) {
    return unverifiedToken(
        new AccessKey(
            caller.accessKeyId(), credentials.read(replica, caller.accessKeyId()).signInSecret()),
        sessionId,
        now);
  }

  /**
   * Returns the secret that the console's JavaScript must send with each request in addition to the
   * session cookie, like a CSRF token. Does not verify the session token, so the caller must have
   * authenticated it.
   */
  public String pageSecret(SessionToken token) {
    return token.pageSecret(credentials.read(replica, token.accessKeyId()).signInSecret());
  }

  /**
   * Authenticates a browser's request by the session token in its cookie and by {@code pageSecret},
   * which the console's JavaScript sends like a CSRF token.
   *
   * @throws RefusedException with {@code UNAUTHENTICATED} if the session is invalid or has ended
   */
  public AuthenticationResult authenticate(SessionToken token, String pageSecret, Instant now) {
    AuthenticationResult authentication = authenticate(token, now);
    if (!token.hasPageSecret(
        credentials.read(replica, token.accessKeyId()).signInSecret(), pageSecret)) {
      throw invalidSession();
    }
    return authentication;
  }

  /**
   * Checks that a session token is still valid. This does not check the CSRF secret ({@link
   * #pageSecret}), so use it only for a request that is already fully authenticated.
   *
   * @throws RefusedException with {@code UNAUTHENTICATED} if the session is invalid or has ended
   */
  public AuthenticationResult authenticate(SessionToken token, Instant now) {
    Credential credential = credentials.read(replica, token.accessKeyId());
    boolean matches = token.isSignedWith(credential.signInSecret());
    boolean isWithinValidity =
        now.isBefore(token.expires())
            && !token.expires().isAfter(now.plus(VALIDITY).plus(MAX_CLOCK_SKEW))
            && !token.expires().isAfter(token.signedInAt().plus(MAX_LIFETIME));
    if (!matches
        || !isWithinValidity
        || nonces.contains(token.accessKeyId(), ENDED_SESSION_PREFIX + token.sessionId())) {
      throw invalidSession();
    }
    return AuthenticationResult.reusable(
        credential.identity().orElseThrow(SessionAuthenticator::invalidSession));
  }

  private static RefusedException invalidSession() {
    return new RefusedException(
        RefusalReason.UNAUTHENTICATED, "cookie", "the session is invalid or has ended");
  }

  /**
   * Returns the session's token with a later expiry. Empty if the token is not yet close to
   * expiring, or already lasts as long as {@link #MAX_LIFETIME} allows. Does not verify the token,
   * so the caller must have authenticated it.
   */
  public Optional<SessionToken> renewIfDue(SessionToken token, Instant now) {
    Instant maxExpiry = token.signedInAt().plus(MAX_LIFETIME);
    Instant defaultExpiry = now.truncatedTo(ChronoUnit.SECONDS).plus(VALIDITY);
    Instant newExpiry = defaultExpiry.isBefore(maxExpiry) ? defaultExpiry : maxExpiry;
    boolean isDue = token.expires().isBefore(now.plus(RENEWAL_THRESHOLD));
    return isDue && newExpiry.isAfter(token.expires())
        ? Optional.of(
            token.withExpiry(
                newExpiry, credentials.read(replica, token.accessKeyId()).signInSecret()))
        : Optional.empty();
  }

  /**
   * Ends the session at all coordinators, by publishing its id as a used nonce. The result is false
   * if the session had already been ended.
   */
  public CompletionStage<Boolean> end(SessionToken token, Instant now) {
    Instant retainUntil = now.plus(VALIDITY).plus(MAX_CLOCK_SKEW);
    nonces.use(token.accessKeyId(), ENDED_SESSION_PREFIX + token.sessionId(), retainUntil, now);
    return nonceLog.claim(
        token.accessKeyId(), ENDED_SESSION_PREFIX + token.sessionId(), retainUntil);
  }
}
