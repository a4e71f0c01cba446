package io.sealift.coordinator.api.rest;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.api.Reason;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.account.Identity;
import io.sealift.coordinator.account.SessionAuthenticator;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.api.http.SessionCookie;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account.Role;
import io.sealift.copy.AccountId;
import io.sealift.copy.IdSource;
import io.sealift.signature.SessionToken;
import io.sealift.signature.SignInLink;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/sessions}: signs browsers in and out. */
public record SessionsResource(
    SessionAuthenticator sessions, SessionCookie cookie, InstantSource clock, IdSource ids) {
  private static final String SET_COOKIE = "set-cookie";

  /**
   * @param endsAt the time after which the session cannot be renewed
   * @param pageSecret only in the response to signing in; send it in the header {@code
   *     x-sealift-console} with every request of the session
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  private record SessionJson(
      AccountId accountId,
      Role role,
      Optional<AccessScope> scope,
      Optional<Instant> keyExpiresAt,
      Optional<Instant> endsAt,
      Optional<String> pageSecret) {}

  /**
   * @param linkToken for the address {@code /console/#/link/TOKEN}
   */
  private record SignInLinkJson(String linkToken, AccountId accountId, Instant expiresAt) {
    @Override
    public String toString() {
      return "SignInLinkJson[" + expiresAt + "]";
    }
  }

  public void addTo(Routes routes) {
    routes
        .signIn("/v1/sessions", this::createSession)
        .forViewersToo("/v1/sign-in-links", this::createSignInLink)
        .get("/v1/sessions/current", this::getSession)
        .deleteForViewersToo("/v1/sessions/current", this::endSession);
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

  private static SessionJson json(Call call, Optional<String> pageSecret) {
    Identity identity = call.identity();
    return new SessionJson(
        identity.account(),
        identity.role(),
        identity.scope(),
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
