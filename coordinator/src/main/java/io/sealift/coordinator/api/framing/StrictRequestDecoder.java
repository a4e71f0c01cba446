package io.sealift.coordinator.api.framing;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.LastHttpContent;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.http1.VertxHttpRequestDecoder;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.List;

/**
 * Prevents request smuggling by refusing requests with ambiguous framing. These are requests with
 * folded lines or tabs in the head (which the HTTP library silently normalises), or with a transfer
 * encoding other than {@code chunked}. The server answers with status 400 and closes the
 * connection.
 *
 * <p>Confined to its connection's event loop.
 */
public final class StrictRequestDecoder extends VertxHttpRequestDecoder {
  private boolean isInHead = true;
  private boolean hasSuspiciousWhitespace;
  private boolean isAfterLineEnd;

  StrictRequestDecoder(Http1ServerConfig config) {
    super(config);
  }

  /** Installs this decoder on a connection. Must be called before the client has sent anything. */
  public static void decode(HttpConnection connection, Http1ServerConfig config) {
    if (!(connection instanceof ConnectionBase base)) {
      throw new IllegalStateException("cannot decode requests strictly: " + connection.getClass());
    }
    base.channel()
        .pipeline()
        .replace(VertxHttpRequestDecoder.class, null, new StrictRequestDecoder(config));
  }

  // Each call decodes either header bytes or body bytes, never both, because the superclass returns
  // at the boundary between them.
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> decoded)
      throws Exception {
    int from = bytes.readerIndex();
    int firstNewIndex = decoded.size();
    super.decode(context, bytes, decoded);
    if (isInHead) {
      scanWhitespace(bytes, from, bytes.readerIndex());
      if (decoded.size() > firstNewIndex
          && decoded.get(firstNewIndex) instanceof HttpMessage message) {
        rejectIfAmbiguous(message);
        isInHead = false;
      }
    }
    if (decoded.size() > firstNewIndex && decoded.getLast() instanceof LastHttpContent) {
      isInHead = true;
      hasSuspiciousWhitespace = false;
      isAfterLineEnd = false;
    }
  }

  private void scanWhitespace(ByteBuf bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      byte current = bytes.getByte(i);
      hasSuspiciousWhitespace |= current == '\t' || (isAfterLineEnd && current == ' ');
      isAfterLineEnd = current == '\n';
    }
  }

  private void rejectIfAmbiguous(HttpMessage message) {
    if (message.decoderResult().isSuccess()
        && (hasSuspiciousWhitespace || hasAmbiguousHeaders(message.headers()))) {
      message.setDecoderResult(
          DecoderResult.failure(new IllegalArgumentException("the end of the head is not plain")));
    }
  }

  private static boolean hasAmbiguousHeaders(HttpHeaders headers) {
    List<String> encodings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
    return headers.contains("")
        || encodings.size() > 1
        || !encodings.stream().allMatch(HttpHeaderValues.CHUNKED::contentEqualsIgnoreCase);
  }
}
