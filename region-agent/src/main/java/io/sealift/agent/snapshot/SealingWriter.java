package io.sealift.agent.snapshot;

import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.SegmentSealer;
import io.sealift.agent.store.AttemptFile;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.AttemptId;
import io.sealift.disk.Blocks;
import io.sealift.disk.SegmentWriter;
import io.sealift.protocol.SegmentReceipt;
import java.nio.ByteBuffer;

/**
 * Seals the blocks of one segment into an attempt's file, under a new salt. So two attempts never
 * use the same nonce under the same key. Used by one thread at a time.
 */
public final class SealingWriter implements SegmentWriter, AutoCloseable {
  private final Blocks blocks;
  private final SegmentSealer sealer;
  private final AttemptFile file;
  private final StageTimer timer;
  private final byte[] cipher;

  /** The position of each block in the file. */
  private final long[] offsets;

  SealingWriter(Blocks blocks, SegmentSealer sealer, AttemptFile file, StageTimer timer) {
    this.blocks = blocks;
    this.sealer = sealer;
    this.file = file;
    this.timer = timer;
    this.cipher = new byte[blocks.geometry().blockSizeBytes()];
    this.offsets = new long[blocks.geometry().blocksIn(blocks.segment())];
    long next = SegmentSealer.headLength(blocks.geometry(), blocks.segment());
    for (int block : blocks.numbers()) {
      offsets[block] = next;
      next += blocks.length(block);
    }
  }

  @Override
  public void write(int block, byte[] plain, int length) throws StoreException {
    if (!blocks.contains(block)) {
      throw new IllegalArgumentException("the file has no room for block " + block);
    }
    sealer.seal(block, plain, 0, length, cipher, 0);
    timer.lap(StageTimer.Stage.SEAL);
    file.write(ByteBuffer.wrap(cipher, 0, length), offsets[block]);
    timer.lap(StageTimer.Stage.WRITE);
  }

  /** Writes the file's head after all blocks. The caller then completes the file. */
  public SegmentReceipt finish(AttemptId attempt) throws StoreException {
    if (sealer.sealedBlocks() != blocks.count()) {
      throw new IllegalStateException("segment %d lacks blocks".formatted(blocks.segment()));
    }
    file.write(ByteBuffer.wrap(sealer.finishHead()), 0);
    timer.lap(StageTimer.Stage.WRITE);
    return sealer.receipt(attempt);
  }

  @Override
  public void close() {
    sealer.close();
  }
}
