package io.sealift.coordinator.http;

import io.sealift.coordinator.account.AuthenticationResult;
import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.Authenticator.ReplayEffect;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.coordinator.audit.RequestAuditRecorder;
import io.sealift.coordinator.engine.EngineUnavailableException;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.model.TraceParent;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.runtime.telemetry.TraceScope;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpServerRequest;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles REST and RPC requests in the same steps: validate the headers, verify the signature, read
 * the body, run the endpoint, write the audit record, and respond. Slow work and work that takes
 * locks runs on the workers. Requests and responses are used only on their event loop.
 */
public final class RequestPipeline {
  private static final Logger LOGGER = LoggerFactory.getLogger(RequestPipeline.class);

  private final Authenticator authenticator;
  private final Services services;
  private final ResponseWriter writer;
  private final TraceParentFactory traces = new TraceParentFactory();

  /**
   * Services and limits of a pipeline.
   *
   * @param workers run slow work and work that takes locks; may refuse tasks
   */
  public record Services(
      Executor workers,
      ClusterStateReplica replica,
      CommandGateway commands,
      RoleRuntime runtime,
      CoordinatorAuditLogger auditLogger,
      int maxEventStreams) {}

  public Services services() {
    return services;
  }

  public RequestPipeline(Authenticator authenticator, Services services) {
    this.authenticator = authenticator;
    this.services = services;
    this.writer = new ResponseWriter(services.workers(), services.maxEventStreams());
  }

  /**
   * An error response in the format of the REST or the RPC API, with its code for the audit log.
   */
  public record ErrorResponse(String code, Response response) {}

  /** Converts a failure to an error response in the format of the REST or the RPC API. */
  @FunctionalInterface
  public interface ErrorMapper {
    ErrorResponse of(@Nullable Throwable failure);
  }

  /** Authenticates and executes one request on the given executor, and produces its response. */
  @FunctionalInterface
  public interface RequestProcessor {
    CompletionStage<Response> run(Executor tracedExecutor, RequestAuditRecorder audit);
  }

  public HttpExchange begin(HttpServerRequest request, String requestId) {
    request.pause();
    ConnectionGuard.connectionOf(request).awaitBody();
    return new HttpExchange(
        Vertx.currentContext(),
        request,
        requestId,
        traces.next(request.headers().getAll(TraceParent.HEADER)));
  }

  /**
   * Reads the body.
   *
   * @param lengthCheck gets the length that has arrived so far; throws to refuse the request
   */
  public CompletableFuture<Buffer> body(HttpExchange exchange, IntConsumer lengthCheck) {
    CompletableFuture<Buffer> completeBody = new CompletableFuture<>();
    exchange.context().runOnContext(ignored -> read(exchange.request(), lengthCheck, completeBody));
    return completeBody;
  }

  private void read(
      HttpServerRequest request, IntConsumer lengthCheck, CompletableFuture<Buffer> completeBody) {
    if (request.headers().contains("expect")) {
      request.response().writeContinue();
    }
    Buffer body = Buffer.buffer();
    request
        .handler(chunk -> {
          if (completeBody.isDone()) {
            return;
          }
          try {
            lengthCheck.accept(body.length() + chunk.length());
            body.appendBuffer(chunk);
          } catch (RefusedException e) {
            completeBody.completeExceptionally(e);
          }
        })
        .exceptionHandler(completeBody::completeExceptionally)
        .endHandler(end -> {
          if (!completeBody.isDone()) {
            ConnectionGuard.GuardedConnection connection = ConnectionGuard.connectionOf(request);
            connection.requestReceived();
            connection.markWorking();
            completeBody.complete(body);
          }
        });
    request.resume();
  }

  /**
   * Processes a request on the worker threads, and writes the audit record and then the response.
   *
   * @param action the action as the audit log names it
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The last step handles success and failure.
  public void handle(
      HttpExchange exchange, String action, RequestProcessor processor, ErrorMapper errors) {
    RequestAuditRecorder audit =
        services
            .auditLogger()
            .begin(action, exchange.requestId(), Optional.of(exchange.address()))
            .setTrace(exchange.trace());
    Executor tracedExecutor = TraceScope.wrap(services.workers(), exchange.trace());
    CompletableFuture<Response> result;
    try {
      result =
          CompletableFuture.supplyAsync(() -> processor.run(tracedExecutor, audit), tracedExecutor)
              .thenCompose(Function.identity())
              .thenApply(this::prepareResponse);
    } catch (RejectedExecutionException e) {
      result = CompletableFuture.failedFuture(e);
    }
    result
        .thenApply(response -> {
          audit.recordAccepted();
          return response;
        })
        .exceptionally(failure -> {
          ErrorResponse error = errors.of(unwrap(failure));
          audit.recordRefused(
              unwrap(failure) instanceof RefusedException refused
                  ? refused.refusal().reason()
                  : RefusalReason.INTERNAL,
              error.code());
          return error.response();
        })
        .thenAccept(response -> write(exchange, response));
  }

  private Response prepareResponse(Response response) {
    if (response instanceof Response.Events events && !writer.reserveStream(events.account())) {
      throw RefusedException.unavailable("server", "has too many event streams");
    }
    return response.serialized();
  }

  /**
   * Authenticates the caller, names it in the audit record, and checks that its access key allows
   * the action. After too many failures from one IP address, the error no longer says why
   * authentication failed.
   *
   * @param check gets the current time; throws to refuse the caller
   * @throws RefusedException with the reason of {@code check}, or with {@code TOO_MANY_REQUESTS},
   *     {@code EXPIRED_ACCESS_KEY}, {@code OUT_OF_SCOPE}, or {@code UNAVAILABLE} if the view is
   *     outdated
   */
  public AuthenticationResult authenticate(
      HttpExchange exchange,
      RequestAuditRecorder audit,
      Function<Instant, AuthenticationResult> check) {
    authenticator.requireCurrent();
    Instant now = services.runtime().instant();
    AuthenticationResult authentication = verifyCaller(exchange, audit, check, now);
    authenticator.authorize(authentication.identity(), audit.action(), now);
    return authentication;
  }

  private AuthenticationResult verifyCaller(
      HttpExchange exchange,
      RequestAuditRecorder audit,
      Function<Instant, AuthenticationResult> check,
      Instant now) {
    try {
      AuthenticationResult authentication = check.apply(now);
      CallerIdentity identity = authentication.identity();
      ConnectionGuard.connectionOf(exchange.request()).markAuthenticated(identity.accessKeyId());
      audit.setCaller(identity.account().value(), identity.role().name());
      return authentication;
    } catch (RefusedException e) {
      audit.markAsDenied();
      throw authenticator.failureLimiter().recordRefusal(e, exchange.address(), now);
    }
  }

  /** Fails with {@code NONCE_USED} if another coordinator has accepted the same request before. */
  public CompletionStage<AuthenticationResult> checkReplay(
      AuthenticationResult authentication, ReplayEffect effect, RequestAuditRecorder audit) {
    return authenticator
        .checkReplay(authentication, effect)
        .whenComplete((result, failure) -> {
          if (unwrap(failure) instanceof RefusedException) {
            audit.markAsDenied();
          }
        });
  }

  /** Writes a response. Safe for use by many threads. */
  public void write(HttpExchange exchange, Response response) {
    if (exchange.context().equals(Vertx.currentContext())) {
      writer.write(exchange, response);
    } else {
      exchange.context().runOnContext(ignored -> writer.write(exchange, response));
    }
  }

  /** Returns the failure itself, without the exceptions that only wrap it. */
  public static @Nullable Throwable unwrap(@Nullable Throwable problem) {
    Throwable cause = problem;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** Converts an exception to the error that the client gets. Logs unexpected exceptions. */
  public static Refusal refusal(HttpExchange exchange, @Nullable Throwable failure) {
    if (failure instanceof RefusedException refused) {
      return refused.refusal();
    }
    if (failure instanceof EngineUnavailableException) {
      return Refusal.of(RefusalReason.UNAVAILABLE, "server", String.valueOf(failure.getMessage()));
    }
    if (failure instanceof RejectedExecutionException) {
      return Refusal.of(RefusalReason.UNAVAILABLE, "server", "is overloaded, try again later");
    }
    if (failure instanceof HttpClosedException) {
      // The client is gone and gets no response.
      return Refusal.of(RefusalReason.INVALID, "request", "the connection was closed");
    }
    TraceScope.run(
        exchange.trace(),
        () ->
            LOGGER
                .atError()
                .addKeyValue("requestId", exchange.requestId())
                .setCause(failure)
                .log("request failed with an unexpected error"));
    return Refusal.of(
        RefusalReason.INTERNAL,
        "server",
        "internal error, see this request id in the coordinator's log");
  }
}
