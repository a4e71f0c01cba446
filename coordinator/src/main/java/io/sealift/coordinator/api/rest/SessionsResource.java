package io.sealift.coordinator.api.rest;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.account.SessionAuthenticator;
import io.sealift.coordinator.account.TokenAuthenticator;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.http.SessionCookie;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.model.IdSource;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.NewToken;
import io.sealift.protocol.api.AccountApi.SessionJson;
import io.sealift.protocol.api.AccountApi.SignInLinkJson;
import io.sealift.protocol.api.AccountApi.TokenJson;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.BearerToken;
import io.sealift.security.signature.SessionToken;
import io.sealift.security.signature.SignInLink;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * {@code /v1/sessions} signs browsers in and out. {@code /v1/tokens} gives short-lived tokens to
 * clients that cannot sign requests.
 */
public record SessionsResource(Authenticator authenticator, SessionCookie cookie, IdSource ids) {
  private static final long MIN_VALIDITY_SECONDS = 60;
  private static final long DEFAULT_VALIDITY_SECONDS = 900;
  private static final String SET_COOKIE = "set-cookie";

  public void addTo(Routes routes) {
    routes
        .signIn(AccountApi.CREATE_SESSION, this::createSession)
        .postForViewersToo(AccountApi.CREATE_SIGN_IN_LINK, this::createSignInLink)
        .get(AccountApi.GET_SESSION, this::getSession)
        .deleteForViewersToo(AccountApi.END_SESSION, this::endSession)
        .postForViewersToo(AccountApi.CREATE_TOKEN, this::createToken);
  }

  /**
   * Creates a one-time browser sign-in link that is valid for two minutes. The request must be
   * signed.
   */
  private CompletionStage<Response> createSignInLink(RestCall call) {
    call.requireNoBody();
    SignInLink link =
        authenticator.sessions().createSignInLink(call.identity(), ids.next(), call.now());
    return completedFuture(
        Response.ok(new SignInLinkJson(link.text(), call.identity().account(), link.expires())));
  }

  /**
   * Signs a browser in with an access key or a one-time sign-in link. The response sets the session
   * cookie.
   */
  private CompletionStage<Response> createSession(RestCall call) {
    SessionToken token =
        call.session().orElseThrow(() -> new IllegalStateException("nobody has signed in"));
    return completedFuture(
        new Response.Json(
            200,
            sessionJson(call, Optional.of(authenticator.sessions().pageSecret(token))),
            Map.of(SET_COOKIE, cookie.set(token, call.now()))));
  }

  private Response getSession(RestCall call) {
    return Response.ok(sessionJson(call, Optional.empty()));
  }

  static SessionJson sessionJson(RestCall call, Optional<String> pageSecret) {
    CallerIdentity identity = call.identity();
    return new SessionJson(
        identity.account(),
        identity.role(),
        identity.scope().map(AccessScope::json),
        identity.expiresAt(),
        call.session().map(token -> token.signedInAt().plus(SessionAuthenticator.MAX_LIFETIME)),
        pageSecret);
  }

  /** Ends the session at all coordinators. */
  private CompletionStage<Response> endSession(RestCall call) {
    SessionToken token =
        call.session()
            .orElseThrow(() ->
                new RefusedException(
                    RefusalReason.NOT_FOUND, "cookie", "the request has no session"));
    return authenticator
        .sessions()
        .end(token, call.now())
        .thenApply(done -> new Response.Json(200, Map.of(), Map.of(SET_COOKIE, cookie.cleared())));
  }

  /** Creates a bearer token for the access key that signs this request. */
  private CompletionStage<Response> createToken(RestCall call) {
    long seconds = call.body(NewToken.class).validitySeconds().orElse(DEFAULT_VALIDITY_SECONDS);
    long maxSeconds = TokenAuthenticator.MAX_VALIDITY.toSeconds();
    if (seconds < MIN_VALIDITY_SECONDS || seconds > maxSeconds) {
      throw RefusedException.invalid(
          "validitySeconds",
          "must be %d to %d, not %d".formatted(MIN_VALIDITY_SECONDS, maxSeconds, seconds));
    }
    Instant now = call.now().truncatedTo(ChronoUnit.SECONDS);
    Instant expires = now.plus(call.identity().capToKeyExpiry(Duration.ofSeconds(seconds), now));
    BearerToken token =
        authenticator
            .tokens()
            .create(call.identity(), expires)
            .orElseThrow(() ->
                new RefusedException(
                    RefusalReason.NOT_PERMITTED,
                    "authorization",
                    "tokens can be created only with an access key"));
    return completedFuture(Response.ok(new TokenJson(token.text(), expires)));
  }
}
