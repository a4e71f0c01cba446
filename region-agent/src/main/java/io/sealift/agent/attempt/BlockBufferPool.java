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
    private final byte[] cipher;
    private final VerifiedBlockBuffer block;

    private Lease(int blockBytes) {
      this.direct = ByteBuffer.allocateDirect(blockBytes);
      this.cipher = new byte[blockBytes];
      this.block = new VerifiedBlockBuffer(blockBytes);
    }

    /** The off-heap buffer that receives ciphertext. */
    public ByteBuffer direct() {
      return direct;
    }

    /** The heap buffer for ciphertext that is to be decrypted. */
    public byte[] cipher() {
      return cipher;
    }

    public VerifiedBlockBuffer block() {
      return block;
    }

    @Override
    public void close() {
      block.close();
      giveBack(this);
    }
  }

  private final int maxKept;
  private final Deque<Lease> kept = new ArrayDeque<>();

  /** Keeps at most {@code maxKept} unused sets of buffers. */
  public BlockBufferPool(int maxKept) {
    this.maxKept = maxKept;
  }

  /** Borrows buffers that each hold at least one block of this size. */
  public synchronized Lease borrow(int blockBytes) {
    for (Lease loan : kept) {
      if (loan.cipher.length >= blockBytes) {
        kept.remove(loan);
        return loan;
      }
    }
    return new Lease(blockBytes);
  }

  private synchronized void giveBack(Lease loan) {
    if (kept.size() < maxKept) {
      kept.push(loan);
    }
  }
}
