package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.snapshot.EncryptingSegmentWriter;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import java.time.Duration;
import java.util.List;

/**
 * Reports a segment upload's progress to the client and the coordinator, and sends the client
 * keep-alives during long work. Sends nothing while holding shared buffers, because a client that
 * stops reading could then block other transfers. Confined to the upload's thread.
 */
final class UploadProgressReporter implements StopSignal {
  /** Progress is sent to the user after this many bytes, which is one block of the usual size. */
  private static final int REPORT_INTERVAL_BYTES = 512 << 10;

  /** Reused blocks are written so fast that a message for each would cost more than the block. */
  private static final Duration MIN_REPORT_INTERVAL = Duration.ofMillis(100);

  private final AttemptContext context;
  private final SealedChannel channel;
  private long writtenBytes;
  private long reportedBytes;
  private long nextReportNanos;
  private boolean holdsBuffers;

  UploadProgressReporter(AttemptContext context, SealedChannel channel) {
    this.context = context;
    this.channel = channel;
    this.nextReportNanos = context.runtime().nanoTime();
  }

  @Override
  public void check() throws FailureException {
    (holdsBuffers ? context : channel.keepAliveSignal()).check();
  }

  @Override
  public boolean isAbandoned() {
    return context.isAbandoned();
  }

  /** Wraps the writer so that each written block is reported as progress, after the shared ones. */
  SegmentWriter counting(EncryptingSegmentWriter writer) {
    writtenBytes = writer.baseBlocks().bytes();
    return block -> {
      writer.write(block);
      writtenBytes += block.length();
      context.recordProgress(writtenBytes);
      reportIfDue();
    };
  }

  /**
   * Returns a lender of patch buffers that shares {@code pool} fairly. An upload queues for the
   * pool only while it holds its account's mutex and the mutex of all uploads. So accounts take
   * turns, and a copy waits behind at most one upload.
   */
  PatchBuffers.Lender lender(
      PatchBufferPool accountMutex, PatchBufferPool uploadMutex, PatchBufferPool pool) {
    PatchBuffers.Lender lender =
        pool.lenderFor(
            this, List.of(accountMutex, uploadMutex), isQueued -> holdsBuffers = isQueued);
    return work -> {
      lender.lend(work);
      reportIfDue();
    };
  }

  private void reportIfDue() throws FailureException {
    long now = context.runtime().nanoTime();
    if (!holdsBuffers
        && writtenBytes - reportedBytes >= REPORT_INTERVAL_BYTES
        && now - nextReportNanos >= 0) {
      nextReportNanos = now + MIN_REPORT_INTERVAL.toNanos();
      reportedBytes = writtenBytes;
      channel.sendStoredBytes(writtenBytes);
    }
  }
}
