package io.sealift.coordinator.api.rest;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sealift.api.AccountApi;
import io.sealift.api.AccountApi.NewToken;
import io.sealift.api.AccountApi.TokenJson;
import io.sealift.api.Reason;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.account.TokenAuthenticator;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.signature.BearerToken;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletionStage;

/** {@code /v1/tokens}: short-lived tokens for clients that cannot sign requests. */
public record TokensResource(TokenAuthenticator tokens, InstantSource clock) {
  private static final long LEAST_SECONDS = 60;
  private static final long DEFAULT_SECONDS = 900;

  public void addTo(Routes routes) {
    routes.forViewersToo(AccountApi.CREATE_TOKEN, this::createToken);
  }

  /** Creates a bearer token for the access key that signs this request. */
  private CompletionStage<Response> createToken(Call call) {
    long seconds = call.body(NewToken.class).validitySeconds().orElse(DEFAULT_SECONDS);
    long most = TokenAuthenticator.MOST_VALIDITY.toSeconds();
    if (seconds < LEAST_SECONDS || seconds > most) {
      throw RefusedException.invalid(
          "validitySeconds", "must be %d to %d, not %d".formatted(LEAST_SECONDS, most, seconds));
    }
    Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    Instant expires = now.plus(call.identity().limit(Duration.ofSeconds(seconds), now));
    BearerToken token =
        tokens
            .make(call.identity(), expires)
            .orElseThrow(
                () ->
                    new RefusedException(
                        Reason.NOT_PERMITTED,
                        "authorization",
                        "tokens can be created only with an access key"));
    return completedFuture(Response.ok(new TokenJson(token.text(), expires)));
  }
}
