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
  private static final int REPORT_INTERVAL_BYTES = 512 << 10;

  private final AttemptContext context;
  private final SealedChannel channel;
  private long writtenBytes;
  private long reportedBytes;
  private boolean holdsBuffers;

  UploadProgressReporter(AttemptContext context, SealedChannel channel) {
    this.context = context;
    this.channel = channel;
  }

  @Override
  public void check() throws FailureException {
    (holdsBuffers ? context : channel.keepAliveSignal()).check();
  }

  @Override
  public boolean isAbandoned() {
    return context.isAbandoned();
  }

  /** Wraps the writer so that each written block is reported as progress. */
  SegmentWriter counting(SegmentWriter writer) {
    return block -> {
      writer.write(block);
      writtenBytes += block.length();
      context.recordProgress(writtenBytes);
      reportIfDue();
    };
  }

  /**
   * Returns a lender of patch buffers that shares {@code pool} fairly. Before an upload may borrow,
   * it must acquire its account's mutex ({@code accountMutex}), and then the mutex of all uploads
   * ({@code uploadMutex}).
   */
  PatchBuffers.Lender lender(
      PatchBufferPool accountMutex, PatchBufferPool uploadMutex, PatchBufferPool pool) {
    return work -> {
      accountMutex
          .lenderFor(this)
          .lend(accountLock -> uploadMutex.lenderFor(this).lend(uploadLock -> borrow(pool, work)));
      reportIfDue();
    };
  }

  private void borrow(PatchBufferPool pool, PatchBuffers.Work work) throws FailureException {
    holdsBuffers = true;
    try {
      pool.lenderFor(this).lend(work);
    } finally {
      holdsBuffers = false;
    }
  }

  private void reportIfDue() throws FailureException {
    if (!holdsBuffers && writtenBytes - reportedBytes >= REPORT_INTERVAL_BYTES) {
      reportedBytes = writtenBytes;
      channel.sendStoredBytes(writtenBytes);
    }
  }
}
