package io.sealift.agent.server;

import io.micrometer.core.instrument.Counter;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.FileRegion;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;

/**
 * Counts the bytes that a connection sends with {@code sendfile}, that is, without a copy in user
 * space. This handler is closest to the socket in Netty's pipeline, so it does not count a {@link
 * FileRegion} that another handler has turned into buffers.
 */
@ChannelHandler.Sharable
final class SendfileByteCounter extends ChannelOutboundHandlerAdapter {
  private final Counter sendfileBytes;

  SendfileByteCounter(Counter sendfileBytes) {
    this.sendfileBytes = sendfileBytes;
  }

  void addTo(HttpConnection connection) {
    if (connection instanceof ConnectionBase base) {
      base.channel().pipeline().addFirst(this);
    }
  }

  // Netty reports the outcome through the promise. The returned future is the same promise.
  @SuppressWarnings("FutureReturnValueIgnored")
  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof FileRegion region) {
      ChannelPromise watched = promise.unvoid();
      watched.addListener(done -> sendfileBytes.increment((double) region.transferred()));
      context.write(message, watched);
    } else {
      context.write(message, promise);
    }
  }
}
