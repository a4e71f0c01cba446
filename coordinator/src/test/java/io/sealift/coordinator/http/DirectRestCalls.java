package io.sealift.coordinator.http;

import io.sealift.coordinator.account.AuthenticationResult;
import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.api.RestApi;
import io.sealift.model.AccessRight;
import io.sealift.model.FailureCode;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.Acs3Signature;
import io.sealift.security.signature.SignedRequest;
import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Calls the real REST resources without HTTP. It takes the place of {@link RestRequestDispatcher},
 * which needs a connection, and uses the same authenticator.
 */
public final class DirectRestCalls {
  private final TraceParentFactory traces = new TraceParentFactory();
  private final RestApi api;
  private final Routes routes;
  private final RequestPipeline.Services services;

  /** The key checks of dry runs reach no agent. */
  public DirectRestCalls(RestApi api) {
    this.api = api;
    this.services = api.pipeline().services();
    this.routes =
        api.routes(
            SessionCookie.IN_THE_CLEAR,
            (region, request, trace) ->
                CompletableFuture.completedFuture(Optional.of(FailureCode.NO_AGENT)));
  }

  public RestApi api() {
    return api;
  }

  /** Returns the body of the response, or the exception of the resource. */
  public CompletableFuture<byte[]> call(
      AccessKey key, ApiRoute<?, ?> target, Map<String, String> query, byte[] body) {
    for (var route : routes.all().entrySet()) {
      Optional<Map<String, String>> path = match(route.getKey(), target);
      if (path.isPresent()) {
        return CompletableFuture.completedFuture(route.getValue().spec())
            .thenComposeAsync(
                spec -> authenticate(key, target, spec, path.get()), services.workers())
            .thenComposeAsync(
                caller -> handle(route.getValue(), caller, path.get(), query, body),
                services.workers())
            .thenApply(response -> ((Response.Raw) response.serialized()).body().getBytes());
      }
    }
    throw new IllegalArgumentException("no route for " + target);
  }

  private static Optional<Map<String, String>> match(
      ApiRoute<?, ?> pattern, ApiRoute<?, ?> target) {
    String[] wanted = pattern.path().split("/", -1);
    String[] given = target.path().split("/", -1);
    if (!pattern.method().equals(target.method()) || wanted.length != given.length) {
      return Optional.empty();
    }
    Map<String, String> parameters = new HashMap<>();
    for (int i = 0; i < wanted.length; i++) {
      if (wanted[i].startsWith(":")) {
        parameters.put(wanted[i].substring(1), given[i]);
      } else if (!wanted[i].equals(given[i])) {
        return Optional.empty();
      }
    }
    return Optional.of(parameters);
  }

  private CompletionStage<CallerIdentity> authenticate(
      AccessKey key,
      ApiRoute<?, ?> target,
      RestRequestDispatcher.EndpointSpec spec,
      Map<String, String> path) {
    if (spec.access() == RestAuthenticator.Access.OPEN) {
      return CompletableFuture.completedFuture(CallerIdentity.ANONYMOUS);
    }
    Instant now = services.runtime().instant();
    var authenticator = api.services().authenticator();
    authenticator.requireCurrent();
    AuthenticationResult result = authenticator.authenticate(sign(key, target, now), Set.of(), now);
    authenticator.authorize(result.identity(), spec.action(), now);
    boolean changes = !target.method().equals("GET");
    if (changes
        && spec.access() == RestAuthenticator.Access.SIGNED
        && !result.identity().mayChange()) {
      throw new RefusedException(RefusalReason.READ_ONLY_ACCOUNT, "account");
    }
    authenticator.authorize(result.identity(), path);
    return authenticator
        .checkReplay(
            result, changes ? Authenticator.ReplayEffect.SOME : Authenticator.ReplayEffect.NONE)
        .thenApply(AuthenticationResult::identity);
  }

  private SignedRequest sign(AccessKey key, ApiRoute<?, ?> target, Instant now) {
    Map<String, String> headers = new TreeMap<>(Map.of("host", "localhost"));
    var unsigned = new SignedRequest(target.method(), target.path(), List.of(), headers);
    String date = now.truncatedTo(ChronoUnit.SECONDS).toString();
    headers.putAll(
        Acs3Signature.headersFor(unsigned, new byte[0], key, date, api.services().ids().next()));
    return new SignedRequest(target.method(), target.path(), List.of(), headers);
  }

  private CompletionStage<Response> handle(
      Routes.Route route,
      CallerIdentity caller,
      Map<String, String> path,
      Map<String, String> query,
      byte[] body) {
    RequestHead.requireLength(body.length, route.spec().maxBodyBytes());
    var request =
        stub(
            HttpServerRequest.class,
            Map.of(
                "remoteAddress",
                SocketAddress.inetSocketAddress(1, "127.0.0.1"),
                "headers",
                MultiMap.caseInsensitiveMultiMap().add("host", "localhost")));
    var exchange =
        new HttpExchange(
            stub(Context.class, Map.of()), request, api.services().ids().next(), traces.newTrace());
    var audit =
        services.auditLogger().begin(route.spec().action(), exchange.requestId(), Optional.empty());
    Map<String, String> own = new HashMap<>(query);
    own.keySet().retainAll(route.spec().query());
    RequestedChange change =
        RequestedChange.of(route.spec().takesConditions() ? query : Map.of(), List.of());
    var call =
        new RestCall(
            caller,
            caller.account(),
            AccessRight.accessKey(caller.accessKeyId()),
            Optional.empty(),
            exchange,
            path,
            own,
            Buffer.buffer(body),
            audit,
            change,
            services);
    return RestRequestDispatcher.runEndpoint(
            Impersonation.forOwner(call, Optional.ofNullable(query.get(Impersonation.PARAMETER))),
            route.handler())
        .thenApply(change::addTo);
  }

  private static <T> T stub(Class<T> type, Map<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                Objects.requireNonNull(answers.get(method.getName()), method::toString)));
  }
}
