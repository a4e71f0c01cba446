package io.sealift.agent.attempt;

import io.sealift.blocks.disk.VerifiedBlockBuffer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Reuses block buffers, so that an agent's memory does not grow with the amount of data that it
 * copies. Buffers that held plain bytes are wiped when they are returned. Safe for use by many
 * threads.
 */
public final class BlockBufferPool {
  /** One attempt's buffers. Closing returns them. Confined to one thread. */
  public final class Lease implements AutoCloseable {
    private final ByteBuffer direct;
    private final byte[] ciphertext;
    private final VerifiedBlockBuffer block;

    private Lease(int blockBytes) {
      this.direct = ByteBuffer.allocateDirect(blockBytes);
      this.ciphertext = new byte[blockBytes];
      this.block = new VerifiedBlockBuffer(blockBytes);
    }

    /** The off-heap buffer that receives ciphertext. */
    public ByteBuffer direct() {
      return direct;
    }

    /** The heap buffer for ciphertext that is to be decrypted. */
    public byte[] ciphertext() {
      return ciphertext;
    }

    public VerifiedBlockBuffer block() {
      return block;
    }

    @Override
    public void close() {
      block.close();
      release(this);
    }
  }

  private final int maxIdle;
  private final Deque<Lease> idle = new ArrayDeque<>();

  /** Keeps at most {@code maxIdle} unused sets of buffers. */
  public BlockBufferPool(int maxIdle) {
    this.maxIdle = maxIdle;
  }

  /** Borrows buffers that each hold at least one block of this size. */
  public synchronized Lease borrow(int blockBytes) {
    for (Lease lease : idle) {
      if (lease.ciphertext.length >= blockBytes) {
        idle.remove(lease);
        return lease;
      }
    }
    return new Lease(blockBytes);
  }

  private synchronized void release(Lease lease) {
    if (idle.size() < maxIdle) {
      idle.push(lease);
    }
  }
}
