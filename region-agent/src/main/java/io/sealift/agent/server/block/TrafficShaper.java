package io.sealift.agent.server.block;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.FileRegion;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import io.sealift.agent.rate.SendRateLimiter;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.ticket.TransferTicket;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the send limit to one connection of the block port. It cuts responses into the slices
 * that {@link SendRateLimiter} allows, so receivers need not know the limit. Netty's own shapers
 * delay only whole messages, and have no priorities.
 *
 * <p>Confined to the event loop that serves all connections of the port.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty reports each outcome through a promise.
final class TrafficShaper extends ChannelDuplexHandler {

  private static final Logger LOGGER = LoggerFactory.getLogger(TrafficShaper.class);

  /**
   * Buffers up to this size do not wait, because a receiver has one deadline for a response's head.
   */
  private static final int MAX_HEAD_BYTES = 1024;

  /**
   * A waiting response sends one byte this often, because a receiver gives up after 15 s without
   * any.
   */
  private static final long KEEP_ALIVE_SECONDS = 4;

  /** A buffer, or a region of {@code file}, that waits to be sent. */
  private record Write(
      Object message, long length, @Nullable FileChannel file, ChannelPromise promise) {}

  private final SendRateLimiter limiter;
  private final Deque<Write> writes = new ArrayDeque<>();
  private final LongConsumer onGrant = this::sendGranted;
  private @Nullable ChannelHandlerContext context;
  private @Nullable ScheduledFuture<?> keepAlive;
  private @Nullable FileChannel file;
  private Optional<SendRateLimiter.Flow> flow = Optional.empty();

  /** How many bytes of the first write were passed on. */
  private long sentBytes;

  private boolean isWriting;
  private boolean awaitsGrant;

  TrafficShaper(SendRateLimiter limiter) {
    this.limiter = limiter;
  }

  void addTo(HttpConnection connection) {
    ((ConnectionBase) connection).channel().pipeline().addFirst(this);
  }

  /** Returns empty if the connection has closed. */
  private static Optional<TrafficShaper> of(HttpServerRequest request) {
    return Optional.ofNullable(
        ((ConnectionBase) request.connection()).channel().pipeline().get(TrafficShaper.class));
  }

  /**
   * Returns an action for the event loop that sends the response under the send limit, unless the
   * ticket is for a copy inside this region. Connections of hosts and users never come here, so
   * they have no limit.
   */
  static Runnable withSendLimit(
      HttpServerRequest request, TransferTicket.Pull ticket, Runnable response) {
    var flow = new SendRateLimiter.Flow(ticket.target(), ticket.background());
    return () -> {
      if (ticket.leavesRegion()) {
        of(request).ifPresent(shaper -> shaper.setFlow(flow));
      }
      response.run();
    };
  }

  void setFlow(SendRateLimiter.Flow newFlow) {
    flow = Optional.of(newFlow);
  }

  /**
   * Sends a range of a file as the response's body. Each slice uses {@code sendfile}, for which the
   * shaper needs the open file.
   */
  static Future<Void> sendFile(HttpServerRequest request, Path path, ByteRange range) {
    try {
      FileChannel file = new RandomAccessFile(path.toFile(), "r").getChannel();
      of(request).ifPresent(shaper -> shaper.file = file);
      // compose() turns an exception into a failure, so that the file is always closed.
      return Future.succeededFuture(request.response())
          .compose(response -> response.sendFile(file, range.first(), range.length()))
          .onComplete(done -> closeFile(file));
    } catch (IOException e) {
      return Future.failedFuture(e);
    }
  }

  private static void closeFile(FileChannel file) {
    try {
      file.close();
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("closing a sent file failed");
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext handlerContext) {
    context = handlerContext;
  }

  @Override
  public void write(ChannelHandlerContext handlerContext, Object message, ChannelPromise promise) {
    if (writes.isEmpty()
        && (flow.isEmpty() || !limiter.isLimited() || !handlerContext.channel().isActive())) {
      handlerContext.write(message, promise);
      return;
    }
    if (keepAlive == null) {
      keepAlive =
          handlerContext
              .executor()
              .scheduleWithFixedDelay(
                  () -> send(1, false), KEEP_ALIVE_SECONDS, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    }
    long length =
        message instanceof FileRegion region ? region.count() : ((ByteBuf) message).readableBytes();
    writes.add(new Write(message, length, file, promise));
    advance();
  }

  private void advance() {
    if (writes.isEmpty() || isWriting) {
      return;
    }
    if (writes.getFirst().message() instanceof ByteBuf
        && writes.getFirst().length() <= MAX_HEAD_BYTES
        && limiter.hasCredit(flow.orElseThrow())) {
      send(MAX_HEAD_BYTES, false);
    } else if (!awaitsGrant) {
      awaitsGrant = true;
      ScheduledExecutorService loop = Objects.requireNonNull(context).executor();
      limiter.request(
          flow.orElseThrow(),
          onGrant,
          (nanos, action) -> loop.schedule(action, nanos, TimeUnit.NANOSECONDS));
    }
  }

  private void sendGranted(long maxBytes) {
    awaitsGrant = false;
    if (maxBytes == 0) {
      Objects.requireNonNull(context).close();
    } else {
      send(maxBytes, true);
    }
  }

  private void send(long maxBytes, boolean isGranted) {
    if (writes.isEmpty() || isWriting) {
      return;
    }
    Write write = writes.getFirst();
    long length = Math.min(maxBytes, write.length() - sentBytes);
    Object slice = slice(write, sentBytes, length);
    sentBytes += length;
    isWriting = true;
    if (isGranted) {
      limiter.charge(length);
    } else {
      limiter.chargeLater(flow.orElseThrow(), length);
    }
    Objects.requireNonNull(context)
        .writeAndFlush(slice)
        .addListener(done -> {
          if (done.isSuccess()) {
            onSliceSent();
          } else {
            fail(done.cause());
          }
        });
  }

  private static Object slice(Write write, long offset, long length) {
    if (write.message() instanceof ByteBuf buffer) {
      return buffer.retainedSlice(buffer.readerIndex() + (int) offset, (int) length);
    }
    long position = ((FileRegion) write.message()).position() + offset;
    return new DefaultFileRegion(Objects.requireNonNull(write.file()), position, length) {
      @Override
      protected void deallocate() {
        // The file stays open for the next slice.
      }
    };
  }

  private void onSliceSent() {
    isWriting = false;
    // The idle timeout sees only whole writes, and one of them can take longer than it allows.
    Optional.ofNullable(Objects.requireNonNull(context).pipeline().get(IdleStateHandler.class))
        .ifPresent(IdleStateHandler::resetWriteTimeout);
    if (!writes.isEmpty() && sentBytes == writes.getFirst().length()) {
      sentBytes = 0;
      Write completed = writes.remove();
      ReferenceCountUtil.release(completed.message());
      completed.promise().trySuccess();
    }
    advance();
  }

  private void fail(Throwable cause) {
    // Close first, so that no later write can follow a response with a gap.
    Objects.requireNonNull(context).close();
    for (Write write = writes.poll(); write != null; write = writes.poll()) {
      ReferenceCountUtil.release(write.message());
      write.promise().tryFailure(cause);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext handlerContext) {
    if (keepAlive != null) {
      keepAlive.cancel(false);
      limiter.cancel(onGrant);
      fail(new ClosedChannelException());
    }
    handlerContext.fireChannelInactive();
  }
}
