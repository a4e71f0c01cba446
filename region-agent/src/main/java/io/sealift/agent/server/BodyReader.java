package io.sealift.agent.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.Time;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A request's body, for a thread that reads it in order. A slow reader slows down the sender, so
 * memory is limited. Created on the event loop, read and closed by one other thread.
 *
 * <p>Takes the buffers from Netty, because Vert.x would copy each of them to the heap. For Vert.x,
 * the body is empty.
 */
public final class BodyReader extends ChannelInboundHandlerAdapter implements AutoCloseable {
  /**
   * The high-water mark: with more queued bytes, the socket is not read. Netty may still finish its
   * read loop, which adds up to 1 MiB.
   */
  private static final int HIGH_WATER_BYTES = 1 << 20;

  /** The most bytes in one read. Each read wakes the reading thread, so few reads are cheaper. */
  static final int MAX_READ_BYTES = HIGH_WATER_BYTES / 4;

  /** The low-water mark: below it, the socket is read again. */
  private static final int LOW_WATER_BYTES = HIGH_WATER_BYTES / 2;

  /**
   * The time within which the next {@link #MIN_PROGRESS_BYTES} of the request body must arrive. A
   * client that sends slowly must not keep a thread.
   */
  private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(1);

  private static final int MIN_PROGRESS_BYTES = 64 << 10;

  /**
   * Body chunks below this size are copied, because retaining them would keep Netty's whole receive
   * buffer in memory.
   */
  private static final int COPY_THRESHOLD_BYTES = MAX_READ_BYTES / 4;

  /**
   * The bytes counted for each queued chunk of the body in addition to its data: an upper bound for
   * the overhead of its objects.
   */
  private static final int CHUNK_OVERHEAD_BYTES = 256;

  private static final ByteBuf END = Unpooled.EMPTY_BUFFER;

  private final Time time;
  private final Channel channel;
  private final BlockingQueue<ByteBuf> queue = new LinkedBlockingQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private volatile boolean paused;
  private volatile boolean closed;
  private ByteBuf current = END;

  /** Creates a reader, which the caller must add to the channel's Netty pipeline. */
  BodyReader(Time time, Channel channel) {
    this.time = time;
    this.channel = channel;
  }

  /**
   * Lets the connection's read buffer grow with its traffic. Must be called before the first read.
   */
  public static void allowLargeReads(HttpConnection connection) {
    RecvByteBufAllocator allocator =
        new AdaptiveRecvByteBufAllocator(
                AdaptiveRecvByteBufAllocator.DEFAULT_MINIMUM,
                AdaptiveRecvByteBufAllocator.DEFAULT_INITIAL,
                MAX_READ_BYTES)
            .maxMessagesPerRead(HIGH_WATER_BYTES / MAX_READ_BYTES);
    ((ConnectionBase) connection).channel().config().setRecvByteBufAllocator(allocator);
  }

  /**
   * Returns a reader that receives the request's body in place of Vert.x. Must be called as soon as
   * the headers have arrived, before Vert.x gets any of the body.
   */
  public static BodyReader of(Time time, HttpServerRequest request) {
    Channel channel = ((ConnectionBase) request.connection()).channel();
    BodyReader reader = new BodyReader(time, channel);
    // Insert the reader just before Vert.x's handler, which is the last one in the Netty pipeline.
    channel.pipeline().addBefore(channel.pipeline().lastContext().name(), null, reader);
    return reader;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!(message instanceof HttpContent chunk)) {
      context.fireChannelRead(message);
      return;
    }
    enqueue(chunk.content());
    if (message instanceof LastHttpContent) {
      context.fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
      end(context);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    context.fireChannelInactive();
    end(context);
  }

  private void enqueue(ByteBuf bytes) {
    if (closed || !bytes.isReadable()) {
      bytes.release();
      return;
    }
    ByteBuf chunk = bytes;
    if (bytes.readableBytes() < COPY_THRESHOLD_BYTES) {
      chunk = channel.alloc().buffer(bytes.readableBytes()).writeBytes(bytes);
      bytes.release();
    }
    if (queuedBytes.addAndGet(memoryOf(chunk)) > HIGH_WATER_BYTES) {
      paused = true;
      channel.config().setAutoRead(false);
    }
    queue.add(chunk);
    // Check whether to resume reading the socket, because the consuming thread may have taken or
    // discarded the queued parts in the meantime.
    resume();
  }

  private static int memoryOf(ByteBuf chunk) {
    return chunk.isReadable() ? chunk.readableBytes() + CHUNK_OVERHEAD_BYTES : 0;
  }

  private void end(ChannelHandlerContext context) {
    queue.add(END);
    context.pipeline().remove(this);
    // The body is complete, so undo this reader's pause and leave flow control to Vert.x.
    if (paused) {
      paused = false;
      channel.config().setAutoRead(true);
    }
  }

  /**
   * Resumes paused socket reads once the queued bytes have fallen to the low-water mark. Runs on
   * the event loop.
   */
  private void resume() {
    if (closed) {
      discardQueued();
    }
    if (paused && queuedBytes.get() <= LOW_WATER_BYTES) {
      paused = false;
      channel.config().setAutoRead(true);
    }
  }

  private void discardQueued() {
    for (ByteBuf bytes = queue.poll(); bytes != null; bytes = queue.poll()) {
      queuedBytes.addAndGet(-memoryOf(bytes));
      bytes.release();
    }
  }

  /**
   * Reads exactly {@code length} bytes of the body into the array.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE} if the body ends too early or arrives
   *     too slowly, or the failure of {@code stop}
   */
  public void readFully(byte[] target, int length, StopSignal stop) throws FailureException {
    int filled = 0;
    long deadline = time.nanoTime() + PROGRESS_TIMEOUT.toNanos();
    while (filled < length) {
      if (!current.isReadable()) {
        nextChunk(deadline, stop);
        if (!current.isReadable()) {
          throw new FailureException(
              FailureCode.SOURCE_UNREACHABLE, "the request has ended too early");
        }
      }
      int count = Math.min(length - filled, current.readableBytes());
      current.readBytes(target, filled, count);
      if (filled / MIN_PROGRESS_BYTES != (filled + count) / MIN_PROGRESS_BYTES) {
        deadline = time.nanoTime() + PROGRESS_TIMEOUT.toNanos();
      }
      filled += count;
    }
  }

  private void nextChunk(long deadline, StopSignal stop) throws FailureException {
    current.release();
    current = END;
    current = take(deadline, stop);
    if (queuedBytes.addAndGet(-memoryOf(current)) <= LOW_WATER_BYTES && paused) {
      channel.eventLoop().execute(this::resume);
    }
  }

  private ByteBuf take(long deadline, StopSignal stop) throws FailureException {
    while (true) {
      stop.check();
      ByteBuf chunk = poll();
      if (chunk != null) {
        return chunk;
      }
      if (time.nanoTime() - deadline > 0) {
        throw new FailureException(
            FailureCode.SOURCE_UNREACHABLE,
            "less than %d KiB arrived within %d s"
                .formatted(MIN_PROGRESS_BYTES >> 10, PROGRESS_TIMEOUT.toSeconds()));
      }
    }
  }

  private @Nullable ByteBuf poll() throws FailureException {
    try {
      AtomicReference<@Nullable ByteBuf> chunk = new AtomicReference<>();
      Time.TimedWait arrival =
          (timeout, unit) -> {
            chunk.set(queue.poll(timeout, unit));
            return chunk.get() != null;
          };
      return time.await(arrival, StopSignal.CHECK_INTERVAL) ? chunk.get() : null;
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    }
  }

  /** Discards the rest of the body, now and when it arrives. */
  @Override
  public void close() {
    closed = true;
    current.release();
    current = END;
    channel.eventLoop().execute(this::resume);
  }
}
