package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;

/**
 * Reports a segment upload's progress to the client and the coordinator, and sends the client
 * keep-alives during long work. Sends nothing while holding shared buffers, because a client that
 * stops reading could then block other transfers. Confined to the upload's thread.
 */
final class UploadProgressReporter implements StopSignal {
  /** Progress is sent to the user after this many bytes, which is one block of the usual size. */
  private static final int STEP_BYTES = 512 << 10;

  private final AttemptContext context;
  private final SealedChannel channel;
  private long writtenBytes;
  private long toldBytes;
  private boolean hasBorrowed;

  UploadProgressReporter(AttemptContext context, SealedChannel channel) {
    this.context = context;
    this.channel = channel;
  }

  @Override
  public void check() throws FailureException {
    (hasBorrowed ? context : channel.whileWorking()).check();
  }

  @Override
  public boolean isGivenUp() {
    return context.isGivenUp();
  }

  /** Wraps the writer so that each written block is reported as progress. */
  SegmentWriter counting(SegmentWriter writer) {
    return block -> {
      writer.write(block);
      writtenBytes += block.length();
      context.recordProgress(writtenBytes);
      tell();
    };
  }

  /**
   * Returns a lender of patch buffers that shares {@code pool} fairly. Before an upload may borrow,
   * it must acquire its account's mutex ({@code accountTurns}), and then the mutex of all uploads
   * ({@code turns}).
   */
  PatchBuffers.Lender lender(
      PatchBufferPool accountTurns, PatchBufferPool turns, PatchBufferPool pool) {
    return work -> {
      accountTurns
          .lenderFor(this)
          .lend(ofAccount -> turns.lenderFor(this).lend(ofUploads -> borrow(pool, work)));
      tell();
    };
  }

  private void borrow(PatchBufferPool pool, PatchBuffers.Work work) throws FailureException {
    hasBorrowed = true;
    try {
      pool.lenderFor(this).lend(work);
    } finally {
      hasBorrowed = false;
    }
  }

  private void tell() throws FailureException {
    if (!hasBorrowed && writtenBytes - toldBytes >= STEP_BYTES) {
      toldBytes = writtenBytes;
      channel.stored(writtenBytes);
    }
  }
}
