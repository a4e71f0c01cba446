package io.sealift.net.server;

import com.github.benmanes.caffeine.cache.Ticker;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.impl.transports.EpollTransport;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.transport.Transport;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports each connection to a {@link ConnectionGuard} when it is accepted. Vert.x reports it only
 * after the handshake of TLS, so unfinished handshakes would have no limit.
 */
public final class ConnectionLimitingTransport {
  private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionLimitingTransport.class);

  private ConnectionLimitingTransport() {}

  /**
   * Creates a Vert.x instance in which all servers share these connection limits. The instance also
   * runs a timer that turns on TCP keep-alive for all remote connections of this process.
   */
  public static Vertx vertx(VertxOptions options, ConnectionGuard.Limits limits) {
    ConnectionGuard guard = new ConnectionGuard(limits, Ticker.systemTicker());
    Transport wanted = options.getPreferNativeTransport() ? Transport.EPOLL : null;
    boolean isNative = wanted != null && wanted.available();
    Transport transport =
        new TransportInternal("watched", true, null, isNative ? epoll(guard) : nio(guard));
    Vertx vertx = Vertx.builder().withTransport(transport).with(options).build();
    vertx.exceptionHandler(ConnectionLimitingTransport::logUnhandled);
    vertx.setPeriodic(
        TcpSocketTuning.PERIOD.toMillis(),
        timer -> vertx.executeBlocking(Executors.callable(TcpSocketTuning::keepAlive), false));
    return vertx;
  }

  /**
   * Logs an event loop's unhandled exception. A rejected task is logged only at debug level,
   * because it occurs only during shutdown, when Vert.x stops its workers before its event loops.
   */
  private static void logUnhandled(Throwable failure) {
    LOGGER
        .atLevel(failure instanceof RejectedExecutionException ? Level.DEBUG : Level.ERROR)
        .setCause(failure)
        .log("unhandled exception on an event loop");
  }

  private static NioTransport nio(ConnectionGuard guard) {
    return new NioTransport() {
      @Override
      public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap server) {
        super.configure(config, isDomainSocket, server.handler(acceptor(guard)));
      }
    };
  }

  private static EpollTransport epoll(ConnectionGuard guard) {
    return new EpollTransport() {
      @Override
      public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap server) {
        super.configure(config, isDomainSocket, server.handler(acceptor(guard)));
      }
    };
  }

  // Admits or closes each new connection. The handler runs on the acceptor thread, so connections
  // are also counted while the event loops are busy.
  private static ChannelInboundHandlerAdapter acceptor(ConnectionGuard guard) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        if (guard.admit(connection)) {
          context.fireChannelRead(connection);
        } else {
          connection.unsafe().closeForcibly();
        }
      }
    };
  }
}
