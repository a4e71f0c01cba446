package io.sealift.coordinator.http;

import io.sealift.coordinator.account.AuthenticationResult;
import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.account.SessionAuthenticator;
import io.sealift.coordinator.account.TokenAuthenticator;
import io.sealift.coordinator.audit.RequestAuditRecorder;
import io.sealift.model.IdSource;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.SessionToken;
import io.sealift.security.signature.SignInLink;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Authenticates the callers of the REST API by signature, token or session, and refuses those
 * without permission. Safe for use by many threads.
 */
record RestAuthenticator(
    RequestPipeline pipeline,
    Authenticator authenticator,
    SessionCookie cookie,
    InstantSource clock,
    IdSource ids) {
  private static final Set<RefusalReason> WRONG_KEY_REASONS =
      Set.of(
          RefusalReason.UNKNOWN_ACCESS_KEY,
          RefusalReason.WRONG_SIGNATURE,
          RefusalReason.DISABLED_ACCESS_KEY);
  private static final AccessKey NO_KEY = new AccessKey("", "none");

  /** Who may call an endpoint. */
  enum Access {
    SIGNED,
    SIGNED_BY_ANYBODY,
    /** Callers who send an access key or a sign-in link's token in the body. */
    SIGN_IN,
    OPEN
  }

  /**
   * The sender of a request.
   *
   * @param authorization the verified {@code Authorization} header; empty for a session
   */
  record Caller(
      Optional<AuthenticationResult> authentication,
      Optional<SessionToken> session,
      String authorization) {
    static final Caller UNKNOWN = new Caller(Optional.empty(), Optional.empty(), "");

    CallerIdentity identity() {
      return authentication.map(AuthenticationResult::identity).orElse(CallerIdentity.ANONYMOUS);
    }
  }

  /**
   * The body of a sign-in request: an access key, or the token of a one-time sign-in link.
   *
   * @param linkToken from {@code POST /v1/sign-in-links}
   */
  private record NewSession(
      Optional<String> accessKeyId, Optional<String> accessKeySecret, Optional<String> linkToken) {
    @Override
    public String toString() {
      return "NewSession[" + accessKeyId + "]";
    }
  }

  Caller authenticate(
      HttpExchange exchange, RequestHead head, Access access, RequestAuditRecorder audit) {
    if (access == Access.OPEN) {
      return Caller.UNKNOWN;
    }
    if (access == Access.SIGN_IN) {
      CsrfCheck.require(head.signed());
      return Caller.UNKNOWN;
    }
    boolean bySession = authorization(head).isEmpty() && cookie.isIn(cookies(head));
    Caller caller =
        bySession
            ? authenticateBySession(exchange, head, audit)
            : authenticateByHeader(exchange, head, audit);
    if (access == Access.SIGNED && !head.isGet() && !caller.identity().mayChange()) {
      throw new RefusedException(RefusalReason.READ_ONLY_ACCOUNT, "account");
    }
    return caller;
  }

  private Caller authenticateByHeader(
      HttpExchange exchange, RequestHead head, RequestAuditRecorder audit) {
    String authorization = authorization(head);
    audit.setClaimedKey(Authenticator.claimedKeyId(authorization));
    AuthenticationResult authentication =
        pipeline.authenticate(
            exchange,
            audit,
            now ->
                TokenAuthenticator.isToken(authorization)
                    ? authenticator.tokens().authenticate(authorization, now)
                    : authenticateBySignature(head, now));
    return new Caller(Optional.of(authentication), Optional.empty(), authorization);
  }

  /**
   * Authenticates by signature. An error also quotes the {@code Host} header, because the signature
   * covers that header, and a proxy that rewrites it makes a correct key look wrong.
   */
  private AuthenticationResult authenticateBySignature(RequestHead head, Instant now) {
    try {
      return authenticator.authenticate(head.signed(), Set.of(), now);
    } catch (RefusedException e) {
      if (!WRONG_KEY_REASONS.contains(e.refusal().reason())) {
        throw e;
      }
      throw new RefusedException(
          RefusalReason.WRONG_KEY_OR_HOST,
          e.refusal().field(),
          head.signed().headers().getOrDefault("host", ""));
    }
  }

  private Caller authenticateBySession(
      HttpExchange exchange, RequestHead head, RequestAuditRecorder audit) {
    SessionToken token =
        cookie
            .read(cookies(head))
            .orElseGet(() -> SessionAuthenticator.unverifiedToken(NO_KEY, "", Instant.EPOCH));
    audit.setClaimedKey(token.accessKeyId());
    String csrfSecret = head.signed().headers().getOrDefault(CsrfCheck.HEADER, "");
    AuthenticationResult authentication =
        pipeline.authenticate(
            exchange, audit, now -> authenticator.sessions().authenticate(token, csrfSecret, now));
    if (!head.isGet()) {
      CsrfCheck.require(head.signed());
    }
    return new Caller(Optional.of(authentication), Optional.of(token), "");
  }

  void requireInScope(Caller caller, Map<String, String> path, RequestAuditRecorder audit) {
    try {
      authenticator.authorize(caller.identity(), path);
    } catch (RefusedException e) {
      audit.markAsDenied();
      throw e;
    }
  }

  CompletionStage<Caller> signIn(HttpExchange exchange, byte[] body, RequestAuditRecorder audit) {
    NewSession credentials = JsonRequestParser.read(body, NewSession.class);
    if (credentials.linkToken().isEmpty()) {
      return CompletableFuture.completedFuture(signInWithAccessKey(exchange, credentials, audit));
    }
    if (credentials.accessKeyId().isPresent() || credentials.accessKeySecret().isPresent()) {
      throw RefusedException.invalid("linkToken", "not together with an access key");
    }
    String link = credentials.linkToken().get();
    audit.setClaimedKey(SignInLink.parse(link).map(SignInLink::accessKeyId).orElse(""));
    SessionAuthenticator sessions = authenticator.sessions();
    AuthenticationResult authentication =
        pipeline.authenticate(exchange, audit, now -> sessions.redeem(link, now));
    Caller caller =
        signedIn(
            authentication, sessions.start(authentication.identity(), ids.next(), clock.instant()));
    return pipeline
        .checkReplay(authentication, Authenticator.ReplayEffect.SOME, audit)
        .thenApply(checked -> caller);
  }

  private Caller signInWithAccessKey(
      HttpExchange exchange, NewSession credentials, RequestAuditRecorder audit) {
    String id =
        credentials
            .accessKeyId()
            .orElseThrow(() -> RefusedException.invalid("accessKeyId", "is missing"));
    audit.setClaimedKey(id);
    String secret = credentials.accessKeySecret().orElse("");
    if (secret.isEmpty()) {
      throw RefusedException.invalid("accessKeySecret", "must not be empty");
    }
    SessionToken token =
        SessionAuthenticator.unverifiedToken(
            new AccessKey(id, secret), ids.next(), clock.instant());
    SessionAuthenticator sessions = authenticator.sessions();
    AuthenticationResult authentication =
        pipeline.authenticate(exchange, audit, now -> sessions.signIn(token));
    return signedIn(
        authentication,
        sessions.start(authentication.identity(), token.sessionId(), token.signedInAt()));
  }

  private static Caller signedIn(AuthenticationResult authentication, SessionToken token) {
    if (!SessionToken.supportsKeyId(token.accessKeyId())) {
      throw RefusedException.invalid("accessKeyId", "has characters that a cookie cannot contain");
    }
    return new Caller(Optional.of(authentication), Optional.of(token), "");
  }

  /** Refuses a body that differs from the signed one. Tokens and sessions do not sign bodies. */
  void requireSignedBody(RequestHead head, Caller caller, byte[] body) {
    boolean isSigned =
        caller.authentication().flatMap(AuthenticationResult::signatureInfo).isPresent();
    if (isSigned && !authenticator.bodyMatches(head.signed(), body)) {
      throw new RefusedException(
          RefusalReason.UNAUTHENTICATED, "x-acs-content-sha256", "is not the body's SHA-256");
    }
  }

  /**
   * Refuses a caller if its access key, token or session ended while the body arrived. Otherwise, a
   * thief could hold requests back and finish them after the stolen key was disabled.
   */
  void requireStillAccepted(Caller caller) {
    if (!isStillAccepted(caller)) {
      throw new RefusedException(
          RefusalReason.UNAUTHENTICATED, "authorization", "ended before the whole request arrived");
    }
  }

  /** Returns a new cookie if the session's token is due for renewal. */
  Optional<String> renewedCookie(Caller caller) {
    Instant now = clock.instant();
    return caller
        .session()
        .flatMap(token -> authenticator.sessions().renewIfDue(token, now))
        .map(token -> cookie.set(token, now));
  }

  /**
   * Returns whether an accepted caller would still be accepted now. The access key must be enabled,
   * and the token or session must not have ended.
   */
  boolean isStillAccepted(Caller caller) {
    Instant now = clock.instant();
    if (caller.identity().hasExpired(now)) {
      return false;
    }
    if (caller.session().isEmpty() && !TokenAuthenticator.isToken(caller.authorization())) {
      return caller.authentication().isEmpty() || authenticator.hasStayedEnabled(caller.identity());
    }
    try {
      var _ =
          caller.session().isPresent()
              ? authenticator.sessions().authenticate(caller.session().get(), now)
              : authenticator.tokens().authenticate(caller.authorization(), now);
      return true;
    } catch (RefusedException e) {
      return false;
    }
  }

  private static String authorization(RequestHead head) {
    return head.signed().headers().getOrDefault("authorization", "");
  }

  private static String cookies(RequestHead head) {
    return head.signed().headers().getOrDefault("cookie", "");
  }
}
