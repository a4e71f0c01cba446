package io.sealift.agent.server;

import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;

/** Passes bytes to Vert.x without a copy. Its public API copies them into a new array. */
public final class ZeroCopyBuffers {
  private ZeroCopyBuffers() {}

  /**
   * Wraps the bytes from the buffer's start to its position, without copying. They must not be
   * modified until they have been sent.
   */
  public static Buffer wrapWritten(ByteBuffer bytes) {
    return BufferInternal.buffer(
        Unpooled.wrappedBuffer(bytes.array(), bytes.arrayOffset(), bytes.position()));
  }
}
