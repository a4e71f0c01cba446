package io.sealift.net.server;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

/**
 * Closes an anonymous connection that sends requests faster than it reads the responses, because
 * Vert.x keeps both in memory. It also closes one that sends a body in tiny chunks. A connection
 * has two instances: one sees the raw bytes, because TLS messages can also demand responses, and
 * one sees HTTP messages. Confined to its connection's event loop.
 */
final class PipelinedRequestLimiter extends ChannelDuplexHandler {
  private static final int MAX_WAITING_REQUESTS = 64;

  /** Each piece of a body costs the event loop about as much as a whole packet. */
  private static final int MAX_TINY_CHUNKS = 256;

  private static final int TINY_CHUNK_BYTES = 256;

  private int pendingRequests;
  private int tinyChunks;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest) {
      pendingRequests++;
    } else if (message instanceof HttpContent chunk
        && !(chunk instanceof LastHttpContent)
        && chunk.content().readableBytes() < TINY_CHUNK_BYTES) {
      tinyChunks++;
    }
    boolean hasUnreadResponses =
        !(message instanceof HttpContent) && !context.channel().isWritable();
    if (abortIf(
        hasUnreadResponses
            || pendingRequests > MAX_WAITING_REQUESTS
            || tinyChunks > MAX_TINY_CHUNKS,
        context)) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof HttpResponse response
        && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
      pendingRequests--;
    }
    var _ = context.write(message, promise);
    abortIf(pendingRequests > 0 && !context.channel().isWritable(), context);
  }

  private static boolean abortIf(boolean exceedsLimit, ChannelHandlerContext context) {
    ConnectionGuard.GuardedConnection connection = ConnectionGuard.connectionOf(context.channel());
    if (exceedsLimit && connection.isAnonymous()) {
      connection.abort();
    }
    // Drop all input once the connection is cut. The event loop closes it later, and would parse up
    // to 1 MiB of requests until then.
    return connection.isAborted();
  }
}
