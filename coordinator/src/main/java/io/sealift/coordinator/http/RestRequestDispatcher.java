package io.sealift.coordinator.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sealift.coordinator.account.AccessKeyRestrictions;
import io.sealift.coordinator.account.Authenticator.ReplayEffect;
import io.sealift.coordinator.audit.RequestAuditRecorder;
import io.sealift.coordinator.http.RequestHead.BodyFormat;
import io.sealift.coordinator.http.RequestPipeline.ErrorResponse;
import io.sealift.coordinator.http.RestAuthenticator.Access;
import io.sealift.coordinator.http.RestAuthenticator.Caller;
import io.sealift.coordinator.policy.Revisions;
import io.sealift.model.AccessRight;
import io.sealift.model.IdSource;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.json.StrictJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Runs the endpoints of the REST API. No body is read before the signature of the head was checked.
 */
record RestRequestDispatcher(
    RequestPipeline pipeline, RestAuthenticator authenticator, IdSource ids) {
  private static final String REQUEST_TOKEN = "requestToken";

  /**
   * An endpoint's rules for requests: who may call it, the body's size limit, and the names of the
   * allowed query parameters.
   *
   * @param action method and path, as the audit log names them
   * @param takesConditions whether the engine makes all its changes, so that it has a dry run
   */
  record EndpointSpec(
      Access access, int maxBodyBytes, Set<String> query, String action, boolean takesConditions) {}

  void handle(
      HttpServerRequest request,
      Map<String, String> path,
      EndpointSpec spec,
      RouteHandler handler) {
    HttpExchange exchange = pipeline.begin(request, ids.next());
    Map<String, String> query;
    RequestHead head;
    RequestedChange change;
    try {
      requireSameProtocol(request);
      head = RequestHead.of(exchange, BodyFormat.JSON, spec.maxBodyBytes());
      Set<String> allowedParameters = new HashSet<>(spec.query());
      if (AccessKeyRestrictions.allowsImpersonation(spec.action())) {
        allowedParameters.add(Impersonation.PARAMETER);
      }
      if (spec.takesConditions()) {
        allowedParameters.addAll(RequestedChange.PARAMETERS);
      }
      query = head.query().toMapAllowing(allowedParameters);
      List<String> ifMatch = head.isGet() ? List.of() : request.headers().getAll("if-match");
      if (!spec.takesConditions() && !ifMatch.isEmpty()) {
        throw Revisions.notApplicable();
      }
      change = RequestedChange.of(spec.takesConditions() ? query : Map.of(), ifMatch);
    } catch (RefusedException e) {
      pipeline.write(exchange, response(exchange, e.refusal()));
      return;
    }
    pipeline.handle(
        exchange,
        spec.action(),
        (workers, audit) -> {
          if (!head.isGet()) {
            audit.markAsChange();
          }
          if (change.conditions().dryRun()) {
            audit.markAsDryRun();
          }
          path.forEach(audit::addIds);
          return run(
              new Request(exchange, head, spec, workers, audit, change), path, query, handler);
        },
        failure -> {
          Refusal refusal = RequestPipeline.refusal(exchange, failure);
          return new ErrorResponse(
              refusal.code().name(), change.addTo(response(exchange, refusal)));
        });
  }

  /**
   * Refuses a command line with another protocol. The refusal is that of an outage, so the commands
   * that a site can answer still work.
   */
  private static void requireSameProtocol(HttpServerRequest request) {
    ReleaseHeader.findMismatch(request::getHeader, ProtocolVersion.CURRENT, ProtocolVersion.UNNAMED)
        .ifPresent(mismatch -> {
          throw RefusedException.unavailable(
              "coordinator", mismatch.advice("the head office", "this command line"));
        });
  }

  private record Request(
      HttpExchange exchange,
      RequestHead head,
      EndpointSpec spec,
      Executor workers,
      RequestAuditRecorder audit,
      RequestedChange change) {}

  private CompletionStage<Response> run(
      Request request, Map<String, String> path, Map<String, String> query, RouteHandler handler) {
    HttpExchange exchange = request.exchange();
    RequestAuditRecorder audit = request.audit();
    Caller sender =
        authenticator.authenticate(exchange, request.head(), request.spec().access(), audit);
    authenticator.requireInScope(sender, path, audit);
    authenticator.renewedCookie(sender).ifPresent(cookie -> setCookie(exchange, cookie));
    return pipeline
        .body(exchange, length -> {})
        .thenComposeAsync(body -> admit(request, sender, body), request.workers())
        // Switch back to a worker thread, because the replay check may complete on a Kafka thread.
        .thenComposeAsync(
            admitted ->
                runEndpoint(toRestCall(admitted, request, path, query), handler)
                    .thenApply(response -> whileAccepted(admitted.caller(), response)),
            request.workers())
        .thenApply(response -> {
          if (response instanceof Response.Json json) {
            audit.addResponse(json.body());
          }
          return request.change().addTo(response);
        });
  }

  /**
   * Runs the endpoint. If the request is refused with a suggested command, adapts that suggestion
   * to the caller's permissions.
   */
  static CompletionStage<Response> runEndpoint(RestCall call, RouteHandler handler) {
    return CompletableFuture.completedFuture(call)
        .thenCompose(handler::handle)
        .thenApply(response -> call.isDryRun() ? call.change().dryRunResponse() : response)
        .exceptionallyCompose(failure -> {
          if (RequestPipeline.unwrap(failure) instanceof RequestedChange.DryRunEnd) {
            return CompletableFuture.completedFuture(call.change().dryRunResponse());
          }
          if (RequestPipeline.unwrap(failure) instanceof RefusedException refused
              && refused.refusal().remedy().isPresent()) {
            Remedy remedy = refused.refusal().remedy().get();
            throw new RefusedException(
                refused
                    .refusal()
                    .with(
                        AccessKeyRestrictions.remedyFor(call.identity(), call.account(), remedy)));
          }
          return CompletableFuture.failedFuture(failure);
        });
  }

  private record AdmittedRequest(Caller caller, Buffer body) {}

  private CompletionStage<AdmittedRequest> admit(Request request, Caller sender, Buffer body) {
    byte[] bytes = body.getBytes();
    RequestAuditRecorder audit = request.audit();
    authenticator.requireSignedBody(request.head(), sender, bytes);
    authenticator.requireStillAccepted(sender);
    JsonNode fields = request.head().isGet() ? MissingNode.getInstance() : parseBody(bytes);
    if (request.spec().access() == Access.SIGN_IN) {
      return authenticator
          .signIn(request.exchange(), bytes, audit)
          .thenApply(caller -> new AdmittedRequest(caller, body));
    }
    audit.addIds(fields);
    if (fields.path("dryRun").asBoolean()) {
      audit.markAsDryRun();
    }
    if (sender.authentication().isEmpty()) {
      return CompletableFuture.completedFuture(new AdmittedRequest(sender, body));
    }
    // Reads and requests with an idempotency token are harmless to replay, so they need not wait
    // for the cluster-wide replay check.
    ReplayEffect effect =
        request.head().isGet() || fields.has(REQUEST_TOKEN) ? ReplayEffect.NONE : ReplayEffect.SOME;
    return pipeline
        .checkReplay(sender.authentication().get(), effect, audit)
        .thenApply(authentication -> new AdmittedRequest(sender, body));
  }

  // Parses the body as JSON. Returns a missing node for a malformed body, which the endpoint
  // refuses later.
  private static JsonNode parseBody(byte[] body) {
    try {
      return StrictJson.mapper().readTree(body);
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  private RestCall toRestCall(
      AdmittedRequest admitted,
      Request request,
      Map<String, String> path,
      Map<String, String> query) {
    Caller caller = admitted.caller();
    Map<String, String> endpointQuery = new HashMap<>(query);
    endpointQuery.keySet().retainAll(request.spec().query());
    RestCall call =
        new RestCall(
            caller.identity(),
            caller.identity().account(),
            AccessRight.accessKey(caller.identity().accessKeyId()),
            caller.session(),
            request.exchange(),
            path,
            endpointQuery,
            admitted.body(),
            request.audit(),
            request.change(),
            pipeline.services());
    return Impersonation.forOwner(call, Optional.ofNullable(query.get(Impersonation.PARAMETER)));
  }

  /** Ends an event stream when its access key, token or session becomes invalid. */
  private Response whileAccepted(Caller caller, Response response) {
    return response instanceof Response.Events events
        ? new Response.Events(
            events.account(),
            () -> authenticator.isStillAccepted(caller) ? events.source().get() : Optional.empty())
        : response;
  }

  private static void setCookie(HttpExchange exchange, String cookie) {
    exchange
        .context()
        .runOnContext(ignored -> exchange.request().response().putHeader("set-cookie", cookie));
  }

  void refuse(HttpServerRequest request, Refusal refusal) {
    HttpExchange exchange = pipeline.begin(request, ids.next());
    pipeline.write(exchange, response(exchange, refusal));
  }

  private static Response response(HttpExchange exchange, Refusal refusal) {
    int status = refusal.code().status();
    return new Response.Json(
        status,
        ErrorJson.of(refusal, exchange.requestId()),
        status == 401 ? Map.of("www-authenticate", "ACS3-HMAC-SHA256, Bearer") : Map.of());
  }
}
