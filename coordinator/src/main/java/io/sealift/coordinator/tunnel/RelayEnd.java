package io.sealift.coordinator.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One of a tunnel's two connections. It reads only while the other can write, so a slow receiver
 * slows its sender, and little data waits in memory. Thread-safe.
 */
@SuppressWarnings(
    "FutureReturnValueIgnored") // A failed write closes the connection, which ends the tunnel.
class RelayEnd extends ChannelInboundHandlerAdapter {
  /** How long the last bytes may take, after the other connection has closed. */
  private static final long LINGER_SECONDS = 60;

  final Channel channel;
  private volatile @Nullable RelayEnd peer;
  private volatile boolean isPaused;
  private final AtomicBoolean isFinishing = new AtomicBoolean();

  RelayEnd(Channel channel) {
    this.channel = channel;
  }

  /** Starts to pass this connection's bytes, and its end, to the other. */
  void relayTo(RelayEnd receiver) {
    peer = receiver;
    channel.closeFuture().addListener(closed -> receiver.finish());
    updateReading();
  }

  private void updateReading() {
    RelayEnd receiver = peer;
    channel.config().setAutoRead(!isPaused && (receiver == null || receiver.channel.isWritable()));
  }

  /** Stops reading for this time. Call it on the event loop. */
  final void pause(long nanos) {
    if (nanos > 0 && !isPaused) {
      isPaused = true;
      updateReading();
      channel
          .eventLoop()
          .schedule(
              () -> {
                isPaused = false;
                updateReading();
              },
              nanos,
              TimeUnit.NANOSECONDS);
    }
  }

  void send(ByteBuf bytes) {
    channel.writeAndFlush(bytes);
  }

  /** Closes the connection when its remaining bytes are sent. */
  final void finish() {
    peer = null;
    if (channel.isOpen() && !isFinishing.getAndSet(true)) {
      var deadline = channel.eventLoop().schedule(this::abort, LINGER_SECONDS, TimeUnit.SECONDS);
      channel.closeFuture().addListener(closed -> deadline.cancel(false));
      updateReading();
      sendEnd();
    }
  }

  void sendEnd() {
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }

  void abort() {
    channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    RelayEnd receiver = peer;
    if (receiver == null) {
      ((ByteBuf) bytes).release();
    } else {
      receiver.send((ByteBuf) bytes);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    RelayEnd sender = peer;
    if (sender != null) {
      sender.updateReading();
    }
  }

  // Resets and malformed frames are the peer's doing, so they must not fill the log.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    abort();
  }
}
