package io.sealift.agent.server.block;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.FileRegion;
import io.netty.util.AttributeKey;
import io.sealift.runtime.telemetry.MetricNames;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

/**
 * Counts the bytes that a connection sends with {@code sendfile}, that is, without a copy in user
 * space. This handler is closest to the socket in Netty's pipeline, so it does not count a {@link
 * FileRegion} that another handler has turned into buffers. Bytes for a tunnel or a proxy are
 * counted apart, because that relay copies them in user space.
 */
@ChannelHandler.Sharable
final class SendfileByteCounter extends ChannelOutboundHandlerAdapter {
  private static final AttributeKey<Boolean> IS_RELAYED = AttributeKey.valueOf("sealift.relayed");

  private final Counter sendfileBytes;
  private final Counter tunnelledBytes;

  SendfileByteCounter(MeterRegistry meters) {
    this.sendfileBytes = meters.counter(MetricNames.BYTES, "path", "sendfile");
    this.tunnelledBytes = meters.counter(MetricNames.BYTES, "path", "tunnelled");
  }

  /** Notes whether the request has come through a relay. */
  void notePathOf(HttpServerRequest request) {
    if (request.connection() instanceof ConnectionBase base) {
      base.channel().attr(IS_RELAYED).set(request.headers().contains("Via"));
    }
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
      Counter counter =
          Boolean.TRUE.equals(context.channel().attr(IS_RELAYED).get())
              ? tunnelledBytes
              : sendfileBytes;
      watched.addListener(done -> counter.increment((double) region.transferred()));
      context.write(message, watched);
    } else {
      context.write(message, promise);
    }
  }
}
