package io.sealift.net.server;

import com.github.benmanes.caffeine.cache.Ticker;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.runtime.schedule.UnhandledFailures;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.impl.transports.EpollTransport;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.transport.Transport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports each connection to a {@link ConnectionGuard} when it is accepted. Vert.x reports it only
 * after the handshake of TLS, so unfinished handshakes would have no limit.
 */
public final class ConnectionLimitingTransport {
  private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionLimitingTransport.class);

  private ConnectionLimitingTransport() {}

  /**
   * Creates a Vert.x instance in which all servers share these connection limits. The instance also
   * runs a timer that turns on TCP keep-alive for all remote connections of this process, and saves
   * the known addresses.
   */
  public static Vertx createVertx(
      VertxOptions options, ConnectionGuard.Limits limits, KnownClientAddresses knownAddresses) {
    return createVertx(options, limits, knownAddresses, port -> false);
  }

  /**
   * Like {@link #createVertx(VertxOptions, ConnectionGuard.Limits, KnownClientAddresses)}, for
   * servers behind a load balancer.
   *
   * @param isProxied whether connections from other machines to a port must begin with a header of
   *     the PROXY protocol
   */
  public static Vertx createVertx(
      VertxOptions options,
      ConnectionGuard.Limits limits,
      KnownClientAddresses knownAddresses,
      IntPredicate isProxied) {
    var acceptor =
        new Acceptor(new ConnectionGuard(limits, knownAddresses, Ticker.systemTicker()), isProxied);
    Transport nativeTransport = options.getPreferNativeTransport() ? Transport.EPOLL : null;
    boolean isNative = nativeTransport != null && nativeTransport.available();
    Transport transport =
        new TransportInternal("watched", true, null, isNative ? epoll(acceptor) : nio(acceptor));
    Vertx vertx = Vertx.builder().withTransport(transport).with(options).build();
    vertx.exceptionHandler(failure ->
        UnhandledFailures.report(LOGGER, failure).log("unhandled exception on an event loop"));
    vertx.setPeriodic(
        TcpSocketTuning.KEEP_ALIVE_SCAN_INTERVAL.toMillis(),
        timer -> {
          vertx.executeBlocking(Executors.callable(TcpSocketTuning::enableKeepAlive), false);
          vertx.executeBlocking(Executors.callable(knownAddresses::sync), true);
        });
    return vertx;
  }

  private static NioTransport nio(Acceptor acceptor) {
    return new NioTransport() {
      @Override
      public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap bootstrap) {
        super.configure(config, isDomainSocket, bootstrap.handler(acceptor));
      }
    };
  }

  private static EpollTransport epoll(Acceptor acceptor) {
    return new EpollTransport() {
      @Override
      public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap bootstrap) {
        super.configure(config, isDomainSocket, bootstrap.handler(acceptor));
      }
    };
  }

  /**
   * Admits or closes each new connection. It runs on the acceptor thread, so connections are also
   * counted while the event loops are busy.
   */
  @ChannelHandler.Sharable
  private static final class Acceptor extends ChannelInboundHandlerAdapter {
    private final ConnectionGuard guard;
    private final IntPredicate isProxied;

    Acceptor(ConnectionGuard guard, IntPredicate isProxied) {
      this.guard = guard;
      this.isProxied = isProxied;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel connection = (Channel) accepted;
      if (needsProxyHeader(connection)) {
        ProxyHeaderReader.install(connection, guard);
      } else if (!guard.admit(connection)) {
        connection.unsafe().closeForcibly();
        return;
      }
      context.fireChannelRead(connection);
    }

    // Health checks and the tunnels to the API come from this machine, and have no header.
    private boolean needsProxyHeader(Channel connection) {
      var local = (InetSocketAddress) connection.localAddress();
      InetAddress peer = ConnectionGuard.addressOf(connection.remoteAddress());
      return isProxied.test(local.getPort())
          && !peer.equals(local.getAddress())
          && !LoopbackSockets.isCallerAddress(peer);
    }
  }
}
