package io.sealift.agent.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.server.ConnectionLimitingTransport;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.net.server.TcpSocketTuning;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The base class of the agent's HTTP servers. It adds timeouts and limits, which Vert.x lacks by
 * default. Thread-safe.
 */
public abstract class AgentHttpServer {
  // The connection limit for all ports together. It is high, because each peer on a high-latency
  // link opens up to 32 connections.
  private static final int MAX_CONNECTIONS = 4096;
  private static final Duration HEADER_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_INITIAL_LINE_BYTES = 1024;
  // The limit for a request's headers. A ticket has up to 8 KiB, and a bitmap of 4096 blocks has 1
  // KiB in hexadecimal.
  private static final int MAX_HEADER_BYTES = 16 << 10;

  protected final Vertx vertx;
  protected final HttpServer server;
  private volatile boolean stopping;

  protected AgentHttpServer(Vertx vertx, HttpServerOptions options) {
    this.vertx = vertx;
    this.server = vertx.createHttpServer(options);
  }

  /**
   * Creates the Vert.x instance for an agent's HTTP servers. It prefers Netty's native transport,
   * limits the total number of connections, and times out slow or idle ones.
   */
  public static Vertx newVertx(KnownClientAddresses knownClients) {
    return ConnectionLimitingTransport.createVertx(
        new VertxOptions().setPreferNativeTransport(true),
        new ConnectionGuard.Limits(MAX_CONNECTIONS, HEADER_TIMEOUT, IDLE_TIMEOUT),
        knownClients);
  }

  /**
   * Returns the common server options: HTTP/1.1 only, no compression, an idle timeout, and size
   * limits for request headers.
   */
  protected static HttpServerOptions serverOptions() {
    return new HttpServerOptions()
        .setIdleTimeout(Math.toIntExact(IDLE_TIMEOUT.toSeconds()))
        .setIdleTimeoutUnit(TimeUnit.SECONDS)
        .setMaxInitialLineLength(MAX_INITIAL_LINE_BYTES)
        .setMaxHeaderSize(MAX_HEADER_BYTES)
        // Vert.x's default chunk size of 8 KiB would halve the speed of uploads.
        .setMaxChunkSize(BodyReader.MAX_READ_BYTES)
        .setHttp2ClearTextEnabled(false)
        .setUseAlpn(false)
        .setCompressionSupported(false)
        .setDecompressionSupported(false)
        // Disable WebSocket compression: with it, each request in a long pipeline fails with a
        // stack trace.
        .setPerFrameWebSocketCompressionSupported(false)
        .setPerMessageWebSocketCompressionSupported(false)
        .setTcpNoDelay(true)
        .setReuseAddress(true);
  }

  /**
   * Installs the request handler, and enforces the connection limit and the timeout for request
   * headers.
   *
   * @param connectionHandler prepares each new connection
   */
  protected final void serve(
      Handler<HttpConnection> connectionHandler, Handler<HttpServerRequest> requestHandler) {
    server.connectionHandler(connection -> {
      ConnectionGuard.installHandlers(connection);
      connectionHandler.handle(connection);
    });
    server.requestHandler(request -> {
      ConnectionGuard.GuardedConnection connection = ConnectionGuard.connectionOf(request);
      // If the connection may send no more requests, close it without a response, because the
      // block port would have to sign an error response.
      if (!connection.admitsRequest()) {
        connection.abort();
        return;
      }
      connection.requestReceived();
      limitBuffersOfTunnel(connection.channel());
      request.response().endHandler(ignored -> connection.responseSent());
      requestHandler.handle(request);
    });
  }

  /** Starts to listen. Returns the port, which is a free one if 0 was given. */
  public Future<Integer> listen(String host, int port) {
    return server
        .listen(port, host)
        .map(HttpServer::actualPort)
        .map(TcpSocketTuning::clampSegmentSize);
  }

  /** Refuses new requests from now on. Running ones may continue for at most {@code grace}. */
  public Future<Void> drain(Duration grace) {
    stopping = true;
    return server.shutdown(grace.toMillis(), TimeUnit.MILLISECONDS);
  }

  public Future<Void> close() {
    stopping = true;
    return server.close();
  }

  protected final boolean isStopping() {
    return stopping;
  }

  private static void limitBuffersOfTunnel(Channel channel) {
    if (channel.remoteAddress() instanceof InetSocketAddress peer
        && LoopbackSockets.isCallerAddress(peer.getAddress())) {
      channel.config().setOption(ChannelOption.SO_SNDBUF, LoopbackSockets.BUFFER_BYTES);
    }
  }
}
