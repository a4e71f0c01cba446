package io.sealift.agent.server;

import io.sealift.connection.ConnectionGuard;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The limits of all HTTP servers of an agent. By default, Vert.x has no timeouts. */
public final class HttpLimits {
  private static final Logger LOGGER = LoggerFactory.getLogger(HttpLimits.class);
  // On a long link, an agent opens up to 32 connections to another one.
  private static final int MAX_CONNECTIONS = 2048;
  private static final Duration HEAD = Duration.ofSeconds(10);
  private static final Duration IDLE = Duration.ofMinutes(1);
  private static final int MAX_INITIAL_LINE_BYTES = 1024;
  // A ticket has up to 8 KiB, and a bitmap of 4096 blocks has 1 KiB in hexadecimal.
  private static final int MAX_HEADER_BYTES = 16 << 10;

  private HttpLimits() {}

  /** HTTP/1.1 only, no compression, with timeouts and limited heads. */
  public static HttpServerOptions serverOptions() {
    return new HttpServerOptions()
        .setIdleTimeout(Math.toIntExact(IDLE.toSeconds()))
        .setIdleTimeoutUnit(TimeUnit.SECONDS)
        .setMaxInitialLineLength(MAX_INITIAL_LINE_BYTES)
        .setMaxHeaderSize(MAX_HEADER_BYTES)
        // The default cuts uploads into pieces of 8 KiB, which halves their speed.
        .setMaxChunkSize(BodyReader.MAX_READ_BYTES)
        .setHttp2ClearTextEnabled(false)
        .setUseAlpn(false)
        .setCompressionSupported(false)
        .setDecompressionSupported(false)
        // With these extensions, each request in a long pipeline fails with a stack trace.
        .setPerFrameWebSocketCompressionSupported(false)
        .setPerMessageWebSocketCompressionSupported(false)
        .setTcpNoDelay(true)
        .setReuseAddress(true);
  }

  /**
   * Lets the server handle requests, within the limits for connections and for the time that a
   * request head may take.
   *
   * @param tune prepares each new connection
   */
  public static void serve(
      Vertx vertx,
      HttpServer server,
      Handler<HttpConnection> tune,
      Handler<HttpServerRequest> requests) {
    ConnectionGuard<HttpConnection> guard =
        new ConnectionGuard<>(
            new ConnectionGuard.Limits(MAX_CONNECTIONS, HEAD, IDLE),
            (delay, action) -> {
              long timer = vertx.setTimer(delay.toMillis(), late -> action.run());
              return () -> vertx.cancelTimer(timer);
            },
            HttpConnection::close);
    server.connectionHandler(
        connection -> {
          connection.closeHandler(closed -> guard.closed(connection));
          // It is normal that a client goes away: it may be cancelled, paused or dead.
          connection.exceptionHandler(
              gone ->
                  LOGGER.atDebug().addKeyValue("reason", gone.toString()).log("connection lost"));
          guard.opened(connection, connection.remoteAddress().hostAddress());
          tune.handle(connection);
        });
    server.requestHandler(
        request -> {
          guard.arrived(request.connection());
          request.response().endHandler(ended -> guard.answered(request.connection()));
          requests.handle(request);
        });
  }
}
