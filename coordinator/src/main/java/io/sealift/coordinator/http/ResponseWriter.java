package io.sealift.coordinator.http;

import io.sealift.model.AccountId;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.server.FairShareLimiter;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Map;
import java.util.concurrent.Executor;

/** Writes responses, on the event loop of the exchange. */
final class ResponseWriter {
  private static final Map<Integer, String> RETRY_AFTER_SECONDS = Map.of(503, "2", 429, "60");

  private final Executor workers;
  private final FairShareLimiter<AccountId> eventStreams;

  ResponseWriter(Executor workers, int maxEventStreams) {
    this.workers = workers;
    this.eventStreams = new FairShareLimiter<>(maxEventStreams);
  }

  /**
   * Reserves capacity for a server-sent event stream, or returns false if the account may open no
   * more. After a success, the caller must call {@link #write} even if the client has disconnected,
   * so that the capacity is released. Safe for use by many threads.
   */
  boolean reserveStream(AccountId account) {
    return eventStreams.tryAcquire(account);
  }

  void write(HttpExchange exchange, Response response) {
    ConnectionGuard.connectionOf(exchange.request()).responseStarted();
    boolean isClosed = exchange.request().response().closed();
    if (response instanceof Response.Events events) {
      if (isClosed) {
        eventStreams.release(events.account());
      } else {
        stream(exchange, events);
      }
    } else if (!isClosed) {
      end(exchange, (Response.Raw) response.serialized());
    }
  }

  private void end(HttpExchange exchange, Response.Raw raw) {
    HttpServerRequest request = exchange.request();
    HttpServerResponse response = withCommonHeaders(exchange).setStatusCode(raw.status());
    String retryAfter = RETRY_AFTER_SECONDS.get(raw.status());
    if (retryAfter != null) {
      response.putHeader("retry-after", retryAfter);
    }
    response.putHeader("content-type", raw.mediaType());
    raw.headers().forEach(response::putHeader);
    response.end(raw.body());
    if (request.isEnded()) {
      ConnectionGuard.connectionOf(request).responseSent();
    } else {
      // Lingering close: drain the unread request briefly, so that no TCP reset discards the
      // response.
      ConnectionGuard.connectionOf(request).closeSoon();
      request.resume();
    }
  }

  private void stream(HttpExchange exchange, Response.Events events) {
    Runnable onClose =
        () -> {
          eventStreams.release(events.account());
          ConnectionGuard.connectionOf(exchange.request()).responseSent();
        };
    new EventStream(exchange.context(), withCommonHeaders(exchange), events, workers, onClose)
        .start();
  }

  private static HttpServerResponse withCommonHeaders(HttpExchange exchange) {
    if (exchange.request().headers().contains(ReleaseHeader.NAME)) {
      exchange
          .request()
          .response()
          .headers()
          .addAll(ReleaseHeader.addedTo(Map.of(), ProtocolVersion.CURRENT));
    }
    return exchange
        .request()
        .response()
        .putHeader("sealift-request-id", exchange.requestId())
        .putHeader("sealift-trace-id", exchange.trace().traceId())
        .putHeader("cache-control", "no-store")
        .putHeader("x-content-type-options", "nosniff");
  }
}
