package io.sealift.client.serve;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.transport.Transport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports each connection when it is accepted. Vert.x does so only after the handshake of TLS, so
 * unfinished handshakes would have no limit. Safe for use by many threads.
 */
final class WatchedTransport extends NioTransport implements Transport {
  private final ChannelInitializer<Channel> watcher;

  WatchedTransport(Consumer<Channel> accepted) {
    watcher =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            accepted.accept(channel);
          }
        };
  }

  static Channel channelOf(HttpServerRequest request) {
    return ((ConnectionBase) request.connection()).channel();
  }

  /** Closes at once. Vert.x would first wait until the client has read all that was written. */
  static void cut(Channel channel) {
    channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
  }

  @Override
  public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap server) {
    super.configure(config, isDomainSocket, server);
    server.handler(
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object connection) {
            ((Channel) connection).pipeline().addFirst(watcher);
            context.fireChannelRead(connection);
          }
        });
  }

  @Override
  public String name() {
    return NIO.name();
  }

  @Override
  public boolean available() {
    return true;
  }

  @Override
  public @Nullable Throwable unavailabilityCause() {
    return null;
  }

  @Override
  public NioTransport implementation() {
    return this;
  }
}
