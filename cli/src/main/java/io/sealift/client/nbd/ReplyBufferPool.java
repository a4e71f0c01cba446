package io.sealift.client.nbd;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The buffers that all connections share: at most 24 MiB, allocated on demand. Thread-safe. */
final class ReplyBufferPool {
  private static final int COUNT = 96;
  private static final int DATA_BYTES = 128 << 10;

  /**
   * The number of buffers reserved for connections with no request in progress, so that a few busy
   * connections cannot exhaust the pool.
   */
  private static final int RESERVED = 48;

  private final Deque<Buffer> free = new ArrayDeque<>();
  private int taken;

  /**
   * The reply buffer of one NBD request. A reply larger than the buffer is sent in pieces. Not
   * thread-safe.
   */
  static final class Buffer {
    private static final int HEADER_BYTES = 32;
    final byte[] data;

    /**
     * The outgoing message. It is direct, because the JDK would otherwise cache a direct buffer for
     * each thread.
     */
    final ByteBuffer message;

    Buffer(int dataBytes) {
      data = new byte[dataBytes];
      message = ByteBuffer.allocateDirect(HEADER_BYTES + dataBytes);
    }
  }

  /** Takes a buffer from the pool without blocking. Empty if none is available. */
  synchronized Optional<Buffer> take(boolean mayUseReserve) {
    if (taken >= (mayUseReserve ? COUNT : COUNT - RESERVED)) {
      return Optional.empty();
    }
    Buffer buffer = free.isEmpty() ? new Buffer(DATA_BYTES) : free.pop();
    taken++;
    return Optional.of(buffer);
  }

  synchronized void giveBack(Buffer buffer) {
    taken--;
    free.push(buffer);
  }
}
