package io.sealift.agent.server;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.TraceParent;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.AgentErrorResponse;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.UnhandledFailures;
import io.sealift.runtime.telemetry.TraceScope;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the response to one HTTP request: a JSON body or an error. */
public final class AgentResponseWriter {
  private static final Logger LOGGER = LoggerFactory.getLogger(AgentResponseWriter.class);
  private static final long DISCARD_TIMEOUT_MILLIS = 2000;
  private final HttpServerRequest request;
  private final TraceParent trace;
  private final Vertx vertx;
  private final Context context;
  private Optional<SealedChannel> channel = Optional.empty();

  public AgentResponseWriter(HttpServerRequest request, TraceParent trace, Vertx vertx) {
    this.request = request;
    this.trace = trace;
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
  }

  public TraceParent trace() {
    return trace;
  }

  /**
   * Sends errors as messages of this encrypted channel from now on. The response's status is then
   * always 200.
   */
  void sealWith(SealedChannel sealedChannel) {
    channel = Optional.of(sealedChannel);
  }

  /** Ends a response that was streamed through the encrypted {@link SealedChannel}. */
  void endSealed() {
    if (!request.response().closed()) {
      request.response().end().onComplete(_ -> context.runOnContext(_ -> discardRequestBody()));
    }
  }

  void sendJson(String body) {
    end(200, "application/json", body);
  }

  public void refuse(HttpRefusalException refusal) {
    TraceScope.run(trace, () -> logRefusal(refusal));
    end(refusal.status(), "text/plain; charset=utf-8", refusal.line());
  }

  private void logRefusal(HttpRefusalException refusal) {
    LOGGER
        .atInfo()
        .addKeyValue("path", request.path())
        .addKeyValue("status", refusal.status())
        .addKeyValue("reason", refusal.getMessage())
        .log("request refused");
  }

  void fail(Throwable error) {
    TraceScope.run(trace, () -> sendError(error));
  }

  private void sendError(Throwable error) {
    switch (error) {
      case HttpRefusalException refusal -> refuse(refusal);
      case RefusedException refused -> {
        String body = StrictJson.text(ErrorJson.of(refused.refusal(), trace.traceId()));
        end(refused.refusal().code().status(), "application/json", body);
      }
      case KmsException kmsFailure -> refuse(403, kmsFailure.code(), kmsFailure);
      case StoreException storeFailure -> {
        switch (storeFailure.code()) {
          case SOURCE_CORRUPT -> refuse(422, storeFailure.code(), storeFailure);
          case STORE_UNAVAILABLE -> refuse(502, storeFailure.code(), storeFailure);
          case SOURCE_GONE -> refuse(new HttpRefusalException(404, message(storeFailure)));
          case NEEDS_UPGRADE ->
              refuse(
                  new HttpRefusalException(
                      NewerReleaseException.HTTP_STATUS, message(storeFailure)));
          case NO_SPACE -> refuse(new HttpRefusalException(507, message(storeFailure)));
          default -> refuse(new HttpRefusalException(500, message(storeFailure)));
        }
      }
      case EnvelopeException _ -> refuse(new HttpRefusalException(500, message(error)));
      case FailureException failure ->
          refuse(new HttpRefusalException(status(failure.code()), message(error)));
      case ReportFailedException _ ->
          refuse(new HttpRefusalException(503, "the segment could not be reported"));
      default -> {
        UnhandledFailures.report(LOGGER, error)
            .addKeyValue("path", request.path())
            .log("request failed");
        end(500, "text/plain; charset=utf-8", "internal error\n");
      }
    }
  }

  private static int status(FailureCode code) {
    return switch (code) {
      case AGENT_STOPPING -> 503;
      case TICKET_REFUSED -> 401;
      case UNSUPPORTED -> 400;
      case NEEDS_UPGRADE -> NewerReleaseException.HTTP_STATUS;
      case DIGEST_MISMATCH -> 422;
      default -> 409;
    };
  }

  private void refuse(int status, FailureCode code, Throwable error) {
    LOGGER
        .atInfo()
        .addKeyValue("path", request.path())
        .addKeyValue("failureCode", code)
        .addKeyValue("reason", error.getMessage())
        .log("request refused");
    end(status, "application/json", StrictJson.text(new AgentErrorResponse(code, message(error))));
  }

  private static String message(Throwable error) {
    return TextSanitizer.printable(String.valueOf(error.getMessage()));
  }

  private void end(int status, String contentType, String body) {
    HttpServerResponse response = request.response();
    if (channel.isPresent()) {
      try {
        channel.get().refuse(status, body);
      } catch (FailureException e) {
        LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("a refusal may not arrive");
      }
      return;
    }
    if (response.closed()) {
      return;
    }
    // Drop any headers that the handler set for a successful response before it failed.
    response.headers().clear();
    response.setStatusCode(status).putHeader(HttpHeaders.CONTENT_TYPE, contentType);
    if (!request.isEnded()) {
      response.putHeader(HttpHeaders.CONNECTION, "close");
    }
    response.end(body).onComplete(_ -> context.runOnContext(_ -> discardRequestBody()));
  }

  // Drains the unread request body before closing. Closing at once would reset the connection while
  // the client still sends. The client would then never read the response.
  private void discardRequestBody() {
    if (!request.isEnded()) {
      request.handler(buffer -> {});
      request.resume();
      long timer = vertx.setTimer(DISCARD_TIMEOUT_MILLIS, timerId -> request.connection().close());
      LOGGER.atDebug().addKeyValue("timer", timer).log("rest of a request's body discarded");
    }
  }

  /** Creates the JSON on a worker thread. An exception becomes an error response. */
  public void sendJsonFrom(Callable<String> body) {
    vertx
        .executeBlocking(() -> TraceScope.within(trace, body::call), false)
        .onSuccess(this::sendJson)
        .onFailure(this::fail);
  }

  /**
   * Runs the action two seconds after the client has disconnected without waiting for the response.
   */
  void whenAbandoned(Runnable action) {
    request
        .response()
        .closeHandler(closed -> vertx.setTimer(DISCARD_TIMEOUT_MILLIS, timerId -> action.run()));
  }
}
