package io.sealift.coordinator.api.rest;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sealift.api.AccountApi;
import io.sealift.api.AccountApi.SessionJson;
import io.sealift.api.AccountApi.SignInLinkJson;
import io.sealift.api.Open;
import io.sealift.api.Reason;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.account.Identity;
import io.sealift.coordinator.account.SessionAuthenticator;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.api.http.SessionCookie;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.copy.IdSource;
import io.sealift.signature.SessionToken;
import io.sealift.signature.SignInLink;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/sessions}: signs browsers in and out. */
public record SessionsResource(
    SessionAuthenticator sessions, SessionCookie cookie, InstantSource clock, IdSource ids) {
  private static final String SET_COOKIE = "set-cookie";

  public void addTo(Routes routes) {
    routes
        .signIn(AccountApi.CREATE_SESSION, this::createSession)
        .forViewersToo(AccountApi.CREATE_SIGN_IN_LINK, this::createSignInLink)
        .get(AccountApi.GET_SESSION, this::getSession)
        .deleteForViewersToo(AccountApi.END_SESSION, this::endSession);
  }

  /** Creates a link that signs one browser in, within two minutes. The request must be signed. */
  private CompletionStage<Response> createSignInLink(Call call) {
    call.requireNoBody();
    SignInLink link = sessions.link(call.identity(), ids.next(), clock.instant());
    return completedFuture(
        Response.ok(new SignInLinkJson(link.text(), call.identity().account(), link.expires())));
  }

  /** Signs a browser in with an access key or a link. The response sets the session cookie. */
  private CompletionStage<Response> createSession(Call call) {
    SessionToken token =
        call.session().orElseThrow(() -> new IllegalStateException("nobody has signed in"));
    return completedFuture(
        new Response.Json(
            200,
            json(call, Optional.of(sessions.pageSecret(token))),
            Map.of(SET_COOKIE, cookie.set(token, clock.instant()))));
  }

  private Response getSession(Call call) {
    return Response.ok(json(call, Optional.empty()));
  }

  static SessionJson json(Call call, Optional<String> pageSecret) {
    Identity identity = call.identity();
    return new SessionJson(
        identity.account(),
        Open.of(identity.role()),
        identity.scope().map(AccessScope::json),
        identity.expiresAt(),
        call.session().map(token -> token.begun().plus(SessionAuthenticator.LONGEST)),
        pageSecret);
  }

  /** Ends the session at all coordinators. */
  private CompletionStage<Response> endSession(Call call) {
    SessionToken token =
        call.session()
            .orElseThrow(
                () ->
                    new RefusedException(Reason.NOT_FOUND, "cookie", "the request has no session"));
    return sessions
        .end(token, clock.instant())
        .thenApply(done -> new Response.Json(200, Map.of(), Map.of(SET_COOKIE, cookie.cleared())));
  }
}
