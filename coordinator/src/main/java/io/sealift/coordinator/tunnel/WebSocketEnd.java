package io.sealift.coordinator.tunnel;

import com.github.benmanes.caffeine.cache.Ticker;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.ReferenceCountUtil;
import io.sealift.net.http.ClientWebSocket;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.tunnel.TunnelAnswer;
import io.sealift.net.tunnel.TunnelRequest;
import io.sealift.runtime.json.StrictJson;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.StreamSupport;

/**
 * The caller's connection of a tunnel. It uses Netty's WebSockets directly, because Vert.x queues
 * many messages for a slow receiver, and would apply the API's idle timeout. Thread-safe.
 */
@SuppressWarnings(
    "FutureReturnValueIgnored") // A failed write closes the connection, which ends the tunnel.
final class WebSocketEnd extends RelayEnd {
  private static final int TICK_SECONDS = 2;
  private static final int CHECK_INTERVAL_SECONDS = 10;
  private static final int ANONYMOUS_FRAMES_PER_SECOND = 100;

  /** Below the 25 s of TCP keep-alive, so that a tunnel does not pay for both. */
  private static final int HEARTBEAT_SECONDS = 24;

  /** A tunnel is closed if its caller has read nothing for this long. */
  private static final int STALL_TIMEOUT_SECONDS = 120;

  /**
   * Longer than the idle timeouts of Kafka and agents. It ends tunnels whose two sides are both
   * gone.
   */
  private static final int IDLE_TIMEOUT_SECONDS = 900;

  final ConnectionGuard.GuardedConnection connection;
  final CompletableFuture<String> request = new CompletableFuture<>();
  private final AtomicInteger idleSeconds = new AtomicInteger();
  private volatile boolean isOpen;
  private final AtomicLong remainingBytes = new AtomicLong(Long.MAX_VALUE);

  // Confined to the event loop.
  private FrameRateLimiter frameLimiter =
      new FrameRateLimiter(ANONYMOUS_FRAMES_PER_SECOND, Ticker.systemTicker());
  private Optional<RelayRateLimiter> relayLimiter = Optional.empty();
  private long pauseNanos;
  private boolean isAborted;

  WebSocketEnd(ConnectionGuard.GuardedConnection connection) {
    super(connection.channel());
    this.connection = connection;
  }

  /**
   * Takes the connection from Vert.x, completes the handshake of RFC 6455, and sends the challenge.
   */
  void upgrade(HttpServerRequest httpRequest, String challenge) {
    var upgradeRequest =
        new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, TunnelRequest.PATH);
    upgradeRequest
        .headers()
        .set("Connection", "Upgrade")
        .set("Upgrade", "websocket")
        .set("Sec-WebSocket-Key", httpRequest.getHeader("Sec-WebSocket-Key"));
    ChannelPipeline pipeline = channel.pipeline();
    while (!(pipeline.last() instanceof HttpResponseEncoder
        || pipeline.last() instanceof HttpRequestDecoder)) {
      pipeline.removeLast();
    }
    pipeline.addLast(this);
    new WebSocketServerHandshaker13(
            TunnelRequest.PATH, null, false, ClientWebSocket.MAX_MESSAGE_BYTES)
        .handshake(channel, upgradeRequest)
        .addListener(sent -> channel.writeAndFlush(new TextWebSocketFrame(challenge)));
    upgradeRequest.release();

    channel.config().setAutoRead(true);
  }

  /**
   * Moves an admitted tunnel to the server's other event loop, and runs {@code next} there. So
   * strangers at the API cannot delay a site's Kafka, and blocks do not delay the API.
   *
   * @param user the site or access key that has opened the tunnel
   * @param sharedLimiter is shared by all tunnels of the caller
   */
  void detach(String user, FrameRateLimiter sharedLimiter, Runnable next) {
    connection.release(user);
    frameLimiter = sharedLimiter;
    EventLoop apiLoop = channel.eventLoop();
    var tunnelLoop =
        (EventLoop)
            StreamSupport.stream(apiLoop.parent().spliterator(), false)
                .filter(executor -> !executor.equals(apiLoop))
                .findFirst()
                .orElse(apiLoop);
    channel.config().setAutoRead(false);
    channel
        .deregister()
        .addListener(deregistered ->
            tunnelLoop
                .register(channel)
                .addListener(registered -> {
                  if (registered.isSuccess()) {
                    pause(frameLimiter.charge(0));
                    next.run();
                  }
                }));
  }

  /** Closes the tunnel after this many bytes in both directions together. */
  void limitTo(long bytes) {
    remainingBytes.set(bytes);
  }

  /** Reads from this caller only as fast as the limiter allows. Call it on the event loop. */
  void limitRate(RelayRateLimiter limiter) {
    relayLimiter = Optional.of(limiter);
  }

  /** Counts relayed bytes, and returns whether they may pass. */
  private boolean tryConsumeBytes(ByteBuf bytes) {
    idleSeconds.set(0);
    boolean isWithinLimit = remainingBytes.addAndGet(-bytes.readableBytes()) >= 0;
    if (!isWithinLimit) {
      abort();
    }
    return isWithinLimit;
  }

  /**
   * Starts the timers of an admitted tunnel.
   *
   * @param check runs on the event loop every ten seconds
   */
  void startTimers(boolean heartbeats, Runnable check) {
    var ticks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(
                () -> tick(heartbeats), TICK_SECONDS, TICK_SECONDS, TimeUnit.SECONDS);
    var checks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(
                check, CHECK_INTERVAL_SECONDS, CHECK_INTERVAL_SECONDS, TimeUnit.SECONDS);
    channel
        .closeFuture()
        .addListener(closed -> {
          ticks.cancel(false);
          checks.cancel(false);
        });
  }

  private void tick(boolean heartbeats) {
    int idle = idleSeconds.addAndGet(TICK_SECONDS);
    if (idle > (channel.isWritable() ? IDLE_TIMEOUT_SECONDS : STALL_TIMEOUT_SECONDS)) {
      abort();
    } else if (heartbeats && idle % HEARTBEAT_SECONDS == 0) {
      // A pong needs no answer (RFC 6455, section 5.5.3), so it costs less than a ping.
      channel.writeAndFlush(new PongWebSocketFrame());
    }
  }

  /** Joins the two connections, and tells each caller that its tunnel is open. */
  void join(RelayEnd other) {
    relayTo(other);
    other.relayTo(this);
  }

  @Override
  void relayTo(RelayEnd receiver) {
    isOpen = true;
    sendResponse(new TunnelAnswer(Optional.empty(), false));
    super.relayTo(receiver);
  }

  void refuse(String problem, boolean isDenial) {
    sendResponse(new TunnelAnswer(Optional.of(problem), isDenial));
    connection.closeSoon();
  }

  private void sendResponse(TunnelAnswer response) {
    channel.writeAndFlush(new TextWebSocketFrame(StrictJson.text(response)));
  }

  @Override
  void send(ByteBuf bytes) {
    if (tryConsumeBytes(bytes)) {
      channel.writeAndFlush(new BinaryWebSocketFrame(bytes));
    } else {
      bytes.release();
    }
  }

  // The caller closes the connection. If we did while it still sends, a reset could destroy our
  // last bytes.
  @Override
  void sendEnd() {
    channel.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE));
  }

  @Override
  void abort() {
    connection.abort();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof WebSocketFrame frame && !isAborted) {
      int bytes = frame.content().readableBytes();
      pauseNanos = Math.max(pauseNanos, frameLimiter.charge(bytes));
      if (relayLimiter.isPresent()) {
        pauseNanos = Math.max(pauseNanos, relayLimiter.get().charge(bytes));
      }
      handleFrame(context, frame);
    }
    ReferenceCountUtil.release(message);
    if (pauseNanos > 0) {
      channel.config().setAutoRead(false);
    }
  }

  private void handleFrame(ChannelHandlerContext context, WebSocketFrame frame) {
    if (frame instanceof TextWebSocketFrame text && !request.isDone()) {
      request.complete(text.text());
    } else if (!isOpen
        || frame instanceof CloseWebSocketFrame
        || frame instanceof TextWebSocketFrame) {
      isAborted = true;
      sendEnd();
      abort();
    } else if (frame instanceof PingWebSocketFrame) {
      if (channel.isWritable() && pauseNanos == 0) {
        channel.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
      }
    } else if (!(frame instanceof PongWebSocketFrame) && tryConsumeBytes(frame.content())) {
      super.channelRead(context, frame.content().retain());
    }
  }

  // The pause starts here, so that it pays for all frames of the last read.
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    pause(pauseNanos);
    pauseNanos = 0;
  }
}
