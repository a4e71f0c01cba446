package io.sealift.net.http;

import io.sealift.runtime.schedule.Time;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/**
 * Reads from a blocking channel, and joins the first writes after an idle period into one read.
 * Kafka's client sends an idle site's heartbeat in three writes, and each would otherwise cost its
 * own WebSocket frame, TLS record and packet. A busy connection is never delayed. Not thread-safe.
 */
record CoalescingReader(SocketChannel channel, Time time) {
  /** Longer than the heartbeat interval of a busy agent, and shorter than that of an idle one. */
  static final Duration IDLE_PERIOD = Duration.ofSeconds(10);

  /** Less than the 40 ms of Linux's delayed ACK, so that the data can still carry that ACK. */
  private static final Duration LINGER = Duration.ofMillis(10);

  /**
   * Waits for bytes, and appends them to the buffer.
   *
   * @return false at the end of the stream
   */
  boolean readInto(ByteBuffer buffer) throws IOException {
    long startNanos = time.nanoTime();
    if (channel.read(buffer) < 0) {
      return false;
    }
    if (time.nanoTime() - startNanos >= IDLE_PERIOD.toNanos()) {
      linger();
      if (channel.socket().getInputStream().available() > 0) {
        channel.read(buffer);
      }
    }
    return true;
  }

  private void linger() throws InterruptedIOException {
    try {
      time.sleep(LINGER);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the wait was interrupted");
    }
  }
}
