package io.sealift.agent.pull;

import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.envelope.SegmentOpener;
import io.sealift.agent.envelope.TamperedBlockException;
import io.sealift.agent.store.AttemptFile;
import io.sealift.copy.CopyJobId;
import io.sealift.delta.Original;
import io.sealift.delta.Pages;
import io.sealift.disk.Blocks;
import io.sealift.disk.SegmentWriter;
import java.nio.ByteBuffer;

/**
 * A segment at its source: its authentic head, and the key that proves and opens its blocks. It
 * keeps the ciphertext of the last block that it proved or opened. Used by one thread at a time.
 */
public final class PulledSegment implements Original, AutoCloseable {
  private final SegmentHead head;
  private final Blocks blocks;
  private final DataKey dataKey;
  private final SegmentOpener opener;
  private final Pages pages;
  private final BlockBuffers.Loan buffers;
  private final StageTimer timer;
  private ByteBuffer ciphertext = ByteBuffer.allocate(0);

  /**
   * Authenticates the head.
   *
   * @param dataKey seals the source. It stays open
   */
  public PulledSegment(
      SegmentHead head,
      DataKey dataKey,
      SealContext content,
      CopyJobId job,
      BlockBuffers.Loan buffers,
      StageTimer timer)
      throws EnvelopeException {
    this.opener = new SegmentOpener(dataKey, content, head);
    this.head = head;
    this.blocks = new Blocks(content.geometry(), head.segment(), head.dataBlocks());
    this.dataKey = dataKey;
    this.pages = new Pages(dataKey.pageSeed(job));
    this.buffers = buffers;
    this.timer = timer;
  }

  SegmentHead head() {
    return head;
  }

  DataKey dataKey() {
    return dataKey;
  }

  BlockBuffers.Loan buffers() {
    return buffers;
  }

  @Override
  public Blocks blocks() {
    return blocks;
  }

  @Override
  public Pages pages() {
    return pages;
  }

  @Override
  public boolean matches(int block, byte[] plain, int length) {
    boolean matches = opener.holds(block, plain, length, buffers.cipher());
    ciphertext = ByteBuffer.wrap(buffers.cipher(), 0, length);
    timer.lap(StageTimer.Stage.COMPARE);
    return matches;
  }

  /** Opens a block, which is between the start and the limit of the buffer. */
  void open(int block, ByteBuffer sealed, byte[] plain) throws TamperedBlockException {
    sealed.get(0, buffers.cipher(), 0, sealed.limit());
    opener.open(block, buffers.cipher(), 0, plain, 0);
    ciphertext = sealed.rewind();
    timer.lap(StageTimer.Stage.OPEN);
  }

  /**
   * Returns a writer that stores each block as the source has it. It takes only the block that was
   * just proved or opened.
   */
  public SegmentWriter verbatimWriter(AttemptFile file) {
    return (block, plain, length) -> {
      file.write(ciphertext, head.offset(block));
      timer.lap(StageTimer.Stage.WRITE);
    };
  }

  @Override
  public void close() {
    opener.close();
  }
}
