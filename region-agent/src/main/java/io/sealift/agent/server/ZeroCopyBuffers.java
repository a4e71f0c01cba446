package io.sealift.agent.server;

import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;

/** Passes bytes to Vert.x without a copy. Its public API copies them into a new array. */
public final class ZeroCopyBuffers {
  private ZeroCopyBuffers() {}

  /** Wraps the bytes before the position. They must not change until their write has ended. */
  public static Buffer written(ByteBuffer bytes) {
    return BufferInternal.buffer(
        Unpooled.wrappedBuffer(bytes.array(), bytes.arrayOffset(), bytes.position()));
  }
}
