package io.sealift.net.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reads the header with which a load balancer names the client of a connection, and then asks a
 * {@link ConnectionGuard} to admit that client. Without the header, all clients would share the
 * limits of the load balancer's address. A connection without a valid header is closed.
 *
 * <p>The header is version 1 or 2 of HAProxy's PROXY protocol. Each instance serves one connection,
 * on that connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing waits until the connection is closed.
final class ProxyHeaderReader extends ChannelInboundHandlerAdapter {
  /** A load balancer sends the header at once, so this only allows for an overloaded machine. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ConnectionGuard guard;
  private boolean isAdmitted;

  private ProxyHeaderReader(ConnectionGuard guard) {
    this.guard = guard;
  }

  /** Makes a newly accepted connection wait for its header, before it gets an event loop. */
  static void install(Channel connection, ConnectionGuard guard) {
    connection.pipeline().addFirst(new HAProxyMessageDecoder(), new ProxyHeaderReader(guard));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    var deadline =
        context
            .executor()
            .schedule(
                () -> closeUnlessAdmitted(context), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    context.channel().closeFuture().addListener(closed -> deadline.cancel(false));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    // Any other message is data that follows the header of a refused connection.
    if (message instanceof HAProxyMessage header) {
      admit(context, header);
    }
    ReferenceCountUtil.release(message);
  }

  private void admit(ChannelHandlerContext context, HAProxyMessage header) {
    // The header of a health check names no client, so it counts for the load balancer itself.
    InetAddress client =
        Optional.ofNullable(header.sourceAddress())
            .map(NetUtil::createInetAddressFromIpAddressString)
            .orElse(ConnectionGuard.addressOf(context.channel().remoteAddress()));
    isAdmitted = guard.admit(context.channel(), client);
    if (isAdmitted) {
      context.pipeline().remove(this);
    }
    closeUnlessAdmitted(context);
  }

  // A malformed header is the peer's doing, so it must not fill the log.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    closeUnlessAdmitted(context);
  }

  private void closeUnlessAdmitted(ChannelHandlerContext context) {
    if (!isAdmitted) {
      context.close();
    }
  }
}
