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
import io.sealift.model.release.ReleaseHeader;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.AgentErrorResponse;
import io.sealift.protocol.message.StrictJson;
import io.sealift.protocol.message.TextSanitizer;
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
final class AgentResponseWriter {
  private static final Logger LOGGER = LoggerFactory.getLogger(AgentResponseWriter.class);
  private static final long DISCARD_MILLIS = 2000;
  private final HttpServerRequest request;
  private final TraceParent trace;
  private final Vertx vertx;
  private final Context context;
  private Optional<SealedChannel> channel = Optional.empty();

  AgentResponseWriter(HttpServerRequest request, TraceParent trace, Vertx vertx) {
    this.request = request;
    this.trace = trace;
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
  }

  TraceParent trace() {
    return trace;
  }

  /**
   * Sends errors as messages of this encrypted channel from now on. The response's status is then
   * always 200.
   */
  void sealWith(SealedChannel sealed) {
    channel = Optional.of(sealed);
  }

  /** Ends a response that was streamed through the encrypted {@link SealedChannel}. */
  void endSealed() {
    if (!request.response().closed()) {
      request
          .response()
          .end()
          .onComplete(ended -> context.runOnContext(afterwards -> discardRest()));
    }
  }

  void json(String body) {
    end(200, "application/json", body);
  }

  void refuse(HttpRefusalException refusal) {
    TraceScope.run(trace, () -> log(refusal));
    end(refusal.status(), "text/plain; charset=utf-8", refusal.line());
  }

  /**
   * Responds to an unknown URL path. If the client runs another release, the error says so, because
   * the client could mistake a plain 404 for a missing image.
   */
  void refuseUnknownPath() {
    ReleaseHeader.advice("this site", request.getHeader(ReleaseHeader.NAME))
        .ifPresentOrElse(
            advice -> fail(RefusedException.invalid("", "the path is unknown" + advice)),
            () -> refuse(new HttpRefusalException(404, "no such resource")));
  }

  private void log(HttpRefusalException refusal) {
    LOGGER
        .atInfo()
        .addKeyValue("path", request.path())
        .addKeyValue("status", refusal.status())
        .addKeyValue("reason", refusal.getMessage())
        .log("request refused");
  }

  void fail(Throwable problem) {
    TraceScope.run(trace, () -> failNow(problem));
  }

  private void failNow(Throwable problem) {
    if (problem instanceof HttpRefusalException refusal) {
      refuse(refusal);
    } else if (problem instanceof RefusedException host) {
      String body = StrictJson.text(ErrorJson.of(host.refusal(), trace.traceId()));
      end(host.refusal().code().status(), "application/json", body);
    } else if (problem instanceof KmsException key) {
      refuse(403, key.code(), key);
    } else if (problem instanceof StoreException store) {
      switch (store.code()) {
        case SOURCE_CORRUPT -> refuse(422, store.code(), store);
        case STORE_UNAVAILABLE -> refuse(502, store.code(), store);
        case SOURCE_GONE -> refuse(new HttpRefusalException(404, message(store)));
        case NEEDS_UPGRADE ->
            refuse(new HttpRefusalException(NewerReleaseException.HTTP_STATUS, message(store)));
        case NO_SPACE -> refuse(new HttpRefusalException(507, message(store)));
        default -> refuse(new HttpRefusalException(500, message(store)));
      }
    } else if (problem instanceof EnvelopeException) {
      refuse(new HttpRefusalException(500, message(problem)));
    } else if (problem instanceof FailureException stopped) {
      refuse(new HttpRefusalException(status(stopped.code()), message(problem)));
    } else if (problem instanceof ReportFailedException) {
      refuse(new HttpRefusalException(503, "the segment could not be reported"));
    } else {
      LOGGER.atError().addKeyValue("path", request.path()).setCause(problem).log("request failed");
      end(500, "text/plain; charset=utf-8", "internal error\n");
    }
  }

  private static int status(FailureCode stopped) {
    return switch (stopped) {
      case AGENT_STOPPING -> 503;
      case TICKET_REFUSED -> 401;
      case UNSUPPORTED -> 400;
      case NEEDS_UPGRADE -> NewerReleaseException.HTTP_STATUS;
      case DIGEST_MISMATCH -> 422;
      default -> 409;
    };
  }

  private void refuse(int status, FailureCode code, Throwable problem) {
    LOGGER
        .atInfo()
        .addKeyValue("path", request.path())
        .addKeyValue("failureCode", code)
        .addKeyValue("reason", problem.getMessage())
        .log("request refused");
    end(
        status,
        "application/json",
        StrictJson.text(new AgentErrorResponse(code, message(problem))));
  }

  private static String message(Throwable problem) {
    return TextSanitizer.printable(String.valueOf(problem.getMessage()));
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
    response.end(body).onComplete(ended -> context.runOnContext(afterwards -> discardRest()));
  }

  // Drains the unread request body before closing. Closing at once would reset the connection while
  // the client still sends. The client would then
  // never read the response.
  private void discardRest() {
    if (!request.isEnded()) {
      request.handler(buffer -> {});
      request.resume();
      long timer = vertx.setTimer(DISCARD_MILLIS, late -> request.connection().close());
      LOGGER.atDebug().addKeyValue("timer", timer).log("rest of a request's body discarded");
    }
  }

  /** Creates the JSON on a worker thread. An exception becomes an error response. */
  void jsonOf(Callable<String> body) {
    vertx
        .executeBlocking(() -> TraceScope.within(trace, body::call), false)
        .onSuccess(this::json)
        .onFailure(this::fail);
  }

  /**
   * Runs the action two seconds after the client has disconnected without waiting for the response.
   */
  void whenAbandoned(Runnable action) {
    request.response().closeHandler(closed -> vertx.setTimer(DISCARD_MILLIS, late -> action.run()));
  }
}
