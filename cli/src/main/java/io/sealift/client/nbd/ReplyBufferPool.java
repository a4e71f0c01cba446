package io.sealift.client.nbd;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * A pool of reply buffers that all connections of an NBD server share. Allocates them on demand, up
 * to 24 MiB in total. Thread-safe.
 */
final class ReplyBufferPool {
  private static final int MAX_BUFFERS = 96;
  private static final int DATA_BYTES = 128 << 10;

  /**
   * The number of buffers reserved for connections with no request in progress, so that a few busy
   * connections cannot exhaust the pool.
   */
  private static final int RESERVED_BUFFERS = 48;

  private final Deque<Buffer> freeBuffers = new ArrayDeque<>();
  private int buffersInUse;

  /**
   * The reply buffer of one NBD request. A reply larger than the buffer is sent in pieces. Not
   * thread-safe.
   */
  static final class Buffer {
    private static final int HEADER_BYTES = 32;
    final byte[] data;

    /**
     * The NBD reply to send, with header and data. It is a direct buffer: the JDK would copy a heap
     * buffer into a direct one, and keep one of those for each thread.
     */
    final ByteBuffer message;

    Buffer(int dataBytes) {
      data = new byte[dataBytes];
      message = ByteBuffer.allocateDirect(HEADER_BYTES + dataBytes);
    }
  }

  /**
   * Takes a buffer from the pool without blocking. Empty if none is available.
   *
   * @param mayUseReserve whether the last {@link #RESERVED_BUFFERS} buffers may be taken; true for
   *     a connection with no request in progress
   */
  synchronized Optional<Buffer> tryAcquire(boolean mayUseReserve) {
    if (buffersInUse >= (mayUseReserve ? MAX_BUFFERS : MAX_BUFFERS - RESERVED_BUFFERS)) {
      return Optional.empty();
    }
    Buffer buffer = freeBuffers.isEmpty() ? new Buffer(DATA_BYTES) : freeBuffers.pop();
    buffersInUse++;
    return Optional.of(buffer);
  }

  synchronized void release(Buffer buffer) {
    buffersInUse--;
    freeBuffers.push(buffer);
  }
}
