package io.sealift.coordinator.alibaba.rpc;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.account.AuthenticationResult;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.alibaba.rpc.ActionSpec.Access;
import io.sealift.coordinator.alibaba.rpc.BodyLimits.RequestLimit;
import io.sealift.coordinator.audit.RequestAuditRecorder;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.http.HttpExchange;
import io.sealift.coordinator.http.RequestHead;
import io.sealift.coordinator.http.RequestHead.BodyFormat;
import io.sealift.coordinator.http.RequestPipeline;
import io.sealift.coordinator.http.RequestedChange;
import io.sealift.coordinator.http.Response;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serves the Alibaba Cloud APIs (ECS, KMS and ROS) at the path {@code /}. An action never runs for
 * a request without a valid signature.
 *
 * <p>The legacy HMAC-SHA1 signature covers the body. So the server reads a body before it checks
 * the signature, but never more than {@link BodyLimits} allows.
 */
public final class RpcServer implements Handler<HttpServerRequest> {
  private static final Set<String> METHODS = Set.of("GET", "POST");

  private final RequestPipeline pipeline;
  private final RpcAuthenticator authenticator;
  private final RpcActionRegistry actions;
  private final BodyLimits limits;

  public RpcServer(
      RequestPipeline pipeline, RpcAuthenticator authenticator, RpcActionRegistry actions) {
    this.pipeline = pipeline;
    this.authenticator = authenticator;
    this.actions = actions;
    this.limits = new BodyLimits(actions);
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles success and failure.
  public void handle(HttpServerRequest httpRequest) {
    String requestId = UUID.randomUUID().toString().toUpperCase(Locale.ROOT);
    HttpExchange exchange = pipeline.begin(httpRequest, requestId);
    try {
      if (!METHODS.contains(httpRequest.method().name())) {
        throw new RefusedException(RefusalReason.METHOD_NOT_ALLOWED, "method", "GET or POST");
      }
      RequestLimit bodyLimit = limits.of(httpRequest);
      RequestHead head = RequestHead.of(exchange, BodyFormat.FORM, bodyLimit.maxBytes());
      pipeline
          .body(exchange, bodyLimit::checkLength)
          .thenApply(body -> RpcRequest.of(exchange, head, body))
          .thenAccept(request -> handle(exchange, request))
          .exceptionally(failure -> {
            refuse(exchange, RequestPipeline.unwrap(failure));
            return null;
          });
    } catch (RefusedException e) {
      refuse(exchange, e);
    }
  }

  private void refuse(HttpExchange exchange, @Nullable Throwable failure) {
    pipeline.write(exchange, RpcResponses.error(exchange, RpcRequest.UNKNOWN, failure).response());
  }

  private void handle(HttpExchange exchange, RpcRequest request) {
    pipeline.handle(
        exchange,
        request.product().name().toLowerCase(Locale.ROOT) + ":" + request.action(),
        (workers, audit) -> run(exchange, request, workers, audit),
        failure -> RpcResponses.error(exchange, request, failure));
  }

  private CompletionStage<Response> run(
      HttpExchange exchange, RpcRequest request, Executor workers, RequestAuditRecorder audit) {
    if (request.action().isEmpty()) {
      throw RpcException.missing("Action");
    }
    if (request.version().isEmpty()) {
      throw RpcException.missing("Version");
    }
    audit.setClaimedKey(request.claimedKeyId());
    AuthenticationResult authentication =
        pipeline.authenticate(exchange, audit, now -> authenticator.authenticate(request, now));
    ActionSpec spec = actions.require(request.version(), request.action());

    RpcParameters parameters =
        RpcParameters.of(request.parameters()).without(RpcAuthenticator.PROTOCOL_PARAMETERS);
    if (spec.access() != Access.LOOK) {
      audit.markAsChange();
      parameters
          .names()
          .forEach(name -> parameters.text(name).ifPresent(value -> audit.addIds(name, value)));
      if (parameters.text("DryRun").filter("true"::equalsIgnoreCase).isPresent()) {
        audit.markAsDryRun();
      }
    }
    requirePermission(authentication.identity(), spec, audit);
    spec.check(parameters);
    RpcCall call =
        new RpcCall(
            authentication.identity(),
            exchange.trace(),
            parameters,
            pipeline.services().runtime().instant(),
            request.host(),
            pipeline.services().commands(),
            new RequestedChange(
                new Conditions(
                    parameters.flag("DryRun").orElse(false), List.of(), Optional.empty())));
    return pipeline
        .checkReplay(authentication, spec.replayEffect(parameters), audit)
        .thenComposeAsync(admitted -> spec.run(call), workers)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                RequestPipeline.unwrap(failure) instanceof RequestedChange.DryRunEnd
                    ? RpcException.dryRunPassed(withConsequences(new ResponseFields(), call))
                    : failure))
        .thenApply(fields ->
            success(exchange, request, spec.name(), withConsequences(fields, call).node(), audit));
  }

  /** Alibaba's clients ignore this field, which its own API does not have. */
  private static ResponseFields withConsequences(ResponseFields fields, RpcCall call) {
    List<Consequence> consequences = call.change().consequences().consequences();
    return consequences.isEmpty()
        ? fields
        : fields.list(
            "Consequences",
            "Consequence",
            consequences.stream()
                .map(entry ->
                    new ResponseFields()
                        .put("Kind", entry.kind().name())
                        .put("Subject", entry.subject())
                        .put("Text", entry.text())));
  }

  private static Response success(
      HttpExchange exchange,
      RpcRequest request,
      String action,
      ObjectNode fields,
      RequestAuditRecorder audit) {
    audit.addIds(fields);
    return RpcResponses.success(exchange, request, action, fields);
  }

  private static void requirePermission(
      CallerIdentity identity, ActionSpec spec, RequestAuditRecorder audit) {
    if (spec.access() == Access.CHANGE && !identity.mayChange()) {
      audit.markAsDenied();
      throw spec.forbidden();
    }
  }
}
