package io.sealift.coordinator.http;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.http.RestAuthenticator.Access;
import io.sealift.coordinator.http.RestRequestDispatcher.EndpointSpec;
import io.sealift.model.IdSource;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.runtime.schedule.UnhandledFailures;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routing table of the REST API. Each resource class registers its endpoints by path and HTTP
 * method, and {@link #handler} then serves them.
 */
public final class Routes {
  /** The default limit for a JSON body. */
  public static final int MAX_BODY_BYTES = 64 << 10;

  private static final int MAX_SIGN_IN_BYTES = 1 << 10;

  // No path parameter needs an escape, an empty segment or a dot. Paths that contain one are
  // refused, not normalized. So the signed path is always the path that is served.
  private static final Pattern PATH = Pattern.compile("(/[A-Za-z0-9_-]{1,128})+");

  private static final Logger LOGGER = LoggerFactory.getLogger(Routes.class);

  private final Map<ApiRoute<?, ?>, Route> routes = new LinkedHashMap<>();
  private final Map<String, Refusal> refusals = new LinkedHashMap<>();
  private final RestRequestDispatcher dispatcher;
  private final Map<String, List<String>> methods = new LinkedHashMap<>();

  /**
   * Creates routes without endpoints.
   *
   * @param cookie contains a browser's session
   * @param ids creates the ids of requests and sessions
   */
  public Routes(
      RequestPipeline pipeline, Authenticator authenticator, SessionCookie cookie, IdSource ids) {

    this.dispatcher =
        new RestRequestDispatcher(
            pipeline,
            new RestAuthenticator(
                pipeline, authenticator, cookie, pipeline.services().runtime(), ids),
            ids);
  }

  /**
   * Adds an authenticated GET endpoint. The components of the {@code query} record classes name its
   * query parameters.
   */
  public Routes get(
      ApiRoute<?, ?> route, Function<RestCall, Response> endpoint, Class<?>... query) {
    return getAsync(route, synchronous(endpoint), query);
  }

  /** Adds an authenticated GET endpoint that responds asynchronously. */
  public Routes getAsync(ApiRoute<?, ?> route, RouteHandler handler, Class<?>... query) {
    return add(route, Access.SIGNED, 0, parameters(query), handler);
  }

  /**
   * Adds an authenticated POST or DELETE endpoint that makes its changes by a command to the
   * engine. It gets a dry run, conditions and the list of consequences without code of its own. The
   * components of the {@code query} record classes name its query parameters.
   */
  public Routes change(ApiRoute<?, ?> route, RouteHandler handler, Class<?>... query) {
    return change(route, route.method().equals("POST") ? MAX_BODY_BYTES : 0, handler, query);
  }

  public Routes change(
      ApiRoute<?, ?> route, int maxBodyBytes, RouteHandler handler, Class<?>... query) {
    return add(
        route,
        new EndpointSpec(Access.SIGNED, maxBodyBytes, parameters(query), route.toString(), true),
        handler);
  }

  private static Set<String> parameters(Class<?>... records) {
    Set<String> names = new HashSet<>();
    for (Class<?> type : records) {
      for (RecordComponent component : type.getRecordComponents()) {
        if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
          names.addAll(parameters(component.getType()));
        } else {
          names.add(component.getName());
        }
      }
    }
    return names;
  }

  /** Like {@link #change}, but read-only callers (viewers) may use the endpoint too. */
  public Routes changeForViewersToo(ApiRoute<?, ?> route, RouteHandler handler) {
    int maxBodyBytes = route.method().equals("POST") ? MAX_BODY_BYTES : 0;
    return add(
        route,
        new EndpointSpec(Access.SIGNED_BY_ANYBODY, maxBodyBytes, Set.of(), route.toString(), true),
        handler);
  }

  /** Adds an authenticated POST endpoint that does not change the cluster state. */
  public Routes post(ApiRoute<?, ?> route, RouteHandler handler) {
    return add(route, Access.SIGNED, MAX_BODY_BYTES, Set.of(), handler);
  }

  /** Refuses every request below a path. The path does not appear in the OpenAPI document. */
  public Routes refuse(String path, Refusal refusal) {
    refusals.put(path, refusal);
    return this;
  }

  /** Adds an authenticated POST endpoint that read-only callers (viewers) may use too. */
  public Routes postForViewersToo(ApiRoute<?, ?> route, RouteHandler handler) {
    return add(route, Access.SIGNED_BY_ANYBODY, MAX_BODY_BYTES, Set.of(), handler);
  }

  /**
   * Adds an authenticated DELETE endpoint that read-only callers (viewers) may use too, for example
   * to end their session.
   */
  public Routes deleteForViewersToo(ApiRoute<?, ?> route, RouteHandler handler) {
    return add(route, Access.SIGNED_BY_ANYBODY, 0, Set.of(), handler);
  }

  /** Adds a POST that authenticates the caller by an access key in its body. */
  public Routes signIn(ApiRoute<?, ?> route, RouteHandler handler) {
    return add(route, Access.SIGN_IN, MAX_SIGN_IN_BYTES, Set.of(), handler);
  }

  /**
   * Adds a POST endpoint that needs no signature. Its handler must authenticate the caller from the
   * request body.
   */
  public Routes openPost(ApiRoute<?, ?> route, RouteHandler handler) {
    return add(route, Access.OPEN, MAX_SIGN_IN_BYTES, Set.of(), handler);
  }

  public Routes open(ApiRoute<?, ?> route, Function<RestCall, Response> endpoint) {
    return openAsync(route, synchronous(endpoint));
  }

  /** Adds an endpoint that needs no authentication, takes no body, and responds asynchronously. */
  public Routes openAsync(ApiRoute<?, ?> route, RouteHandler handler) {
    return add(route, Access.OPEN, 0, Set.of(), handler);
  }

  private static RouteHandler synchronous(Function<RestCall, Response> endpoint) {
    return call -> CompletableFuture.completedFuture(endpoint.apply(call));
  }

  private Routes add(
      ApiRoute<?, ?> route,
      Access access,
      int maxBodyBytes,
      Set<String> query,
      RouteHandler handler) {
    return add(
        route, new EndpointSpec(access, maxBodyBytes, query, route.toString(), false), handler);
  }

  private Routes add(ApiRoute<?, ?> route, EndpointSpec spec, RouteHandler handler) {
    routes.put(route, new Route(spec, handler));
    methods.computeIfAbsent(route.path(), key -> new ArrayList<>()).add(route.method());
    return this;
  }

  /** Returns the methods of each path. A path parameter starts with a colon. */
  public Map<String, List<String>> methods() {
    Map<String, List<String>> copy = new LinkedHashMap<>();
    methods.forEach((path, allowed) -> copy.put(path, List.copyOf(allowed)));
    return copy;
  }

  public Handler<HttpServerRequest> handler(Vertx vertx) {
    Router router = Router.router(vertx);
    all()
        .forEach((key, route) ->
            router
                .route(HttpMethod.valueOf(key.method()), key.path())
                .handler(routing -> dispatch(routing, route)));
    refusals.forEach((path, refusal) ->
        router.route(path).handler(routing -> dispatcher.refuse(routing.request(), refusal)));
    router.route().order(-1).handler(this::requirePlainPath);
    methods.forEach(
        (path, allowed) -> router.route(path).handler(routing -> refuseMethod(routing, allowed)));
    router.route().handler(routing -> routing.fail(404));
    router.route().failureHandler(this::handleFailure);
    return router;
  }

  record Route(EndpointSpec spec, RouteHandler handler) {}

  Map<ApiRoute<?, ?>, Route> all() {
    return routes;
  }

  private void dispatch(RoutingContext routing, Route route) {
    dispatcher.handle(
        routing.request(), Map.copyOf(routing.pathParams()), route.spec(), route.handler());
  }

  private void requirePlainPath(RoutingContext routing) {
    String path = routing.request().path();
    if (path != null && (PATH.matcher(path).matches() || methods.containsKey(path))) {
      routing.next();
    } else {
      routing.fail(404);
    }
  }

  private void refuseMethod(RoutingContext routing, List<String> allowed) {
    String names = String.join(", ", allowed);
    routing.response().putHeader("allow", names);
    dispatcher.refuse(
        routing.request(), Refusal.of(RefusalReason.METHOD_NOT_ALLOWED, "method", names));
  }

  private void handleFailure(RoutingContext routing) {
    if (routing.statusCode() == 400) {
      dispatcher.refuse(
          routing.request(),
          Refusal.of(RefusalReason.INVALID, "request", "its host or its path is malformed"));
    } else if (routing.failure() != null) {
      UnhandledFailures.report(LOGGER, routing.failure())
          .log("request failed with an unexpected error");
      dispatcher.refuse(
          routing.request(), Refusal.of(RefusalReason.INTERNAL, "server", "internal error"));
    } else {
      dispatcher.refuse(
          routing.request(), Refusal.of(RefusalReason.NOT_FOUND, "path", "there is no such path"));
    }
  }
}
