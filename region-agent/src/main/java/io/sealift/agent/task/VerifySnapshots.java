package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.snapshot.OpenedSnapshot;
import io.sealift.agent.snapshot.StoredSegment;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.transfer.RateLimiter;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.ReportMessage.SnapshotsVerified;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.SnapshotCheck;
import io.sealift.protocol.SnapshotProblem;
import io.sealift.protocol.TaskMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * One attempt to check snapshots for damage. It reads each manifest from the store, and opens every
 * block of the task's segments. Confined to the attempt's thread.
 */
final class VerifySnapshots {
  private final AttemptTools tools;
  private final AttemptContext context;
  private final TaskMessage.VerifySnapshots task;
  private final RateLimiter rate;
  private final List<SnapshotProblem> problems = new ArrayList<>();
  private long blocks;
  private long plainBytes;

  /** Reads something from the store. */
  private interface Read<T> {
    T get() throws FailureException;
  }

  VerifySnapshots(AttemptTools tools, AttemptContext context, TaskMessage.VerifySnapshots task) {
    this.tools = tools;
    this.context = context;
    this.task = task;
    this.rate = new RateLimiter(task.maxBytesPerSecond());
  }

  /** Fails if the store is not mounted, or the key service does not answer. */
  SnapshotsVerified run() throws FailureException {
    for (SnapshotCheck check : task.snapshots()) {
      context.check();
      snapshot(check);
    }
    // The next task starts at once, so this one waits for its last block.
    rate.acquire(0, context);
    if (!problems.isEmpty()) {
      tools.store().requireMounted();
    }
    return new SnapshotsVerified(
        context.head(), context.attempt(), context.agentId(), blocks, plainBytes, problems);
  }

  private void snapshot(SnapshotCheck check) throws FailureException {
    SnapshotId id = check.snapshotId();
    try (OpenedSnapshot opened = twice(() -> tools.snapshots().open(id, check.manifestDigest()))) {
      for (SegmentReceipt receipt : opened.manifest().segments()) {
        if (check.covers(receipt.segment())) {
          segment(opened, receipt);
        }
      }
    } catch (StoreException e) {
      problem(id, e, "");
    } catch (KmsException e) {
      if (e.code().retryable()) {
        throw e;
      }
      problem(id, false, String.valueOf(e.getMessage()));
    }
  }

  private void segment(OpenedSnapshot opened, SegmentReceipt receipt) throws FailureException {
    SnapshotId id = opened.manifest().snapshotId();
    try (StoredSegment segment = twice(() -> tools.snapshots().segment(opened, receipt));
        BlockBuffers.Loan buffers =
            tools.buffers().borrow(opened.manifest().geometry().blockSizeBytes())) {
      for (int block = 0; block < segment.head().blockCount(); block++) {
        context.check();
        if (segment.head().isSealed(block)) {
          block(id, segment, block, buffers);
        }
      }
    } catch (StoreException e) {
      problem(id, e, "");
    }
  }

  private void block(SnapshotId id, StoredSegment segment, int block, BlockBuffers.Loan buffers)
      throws FailureException {
    int length = segment.head().storedLength(block);
    rate.acquire(length, context);
    try {
      plainBytes += twice(() -> segment.openBlock(block, buffers.cipher(), buffers.plain()));
      blocks++;
      tools.metrics().bytes("verified").increment(length);
      context.done(plainBytes);
    } catch (StoreException e) {
      boolean altered = e.getCause() instanceof EnvelopeException;
      problem(id, e, altered ? "" : "block %d: ".formatted(block));
    }
  }

  /** One failed read is no damage yet. */
  private <T> T twice(Read<T> read) throws FailureException {
    try {
      return read.get();
    } catch (StoreException e) {
      tools.store().requireWorking(e);
      return read.get();
    }
  }

  private void problem(SnapshotId id, StoreException cause, String place) throws StoreException {
    // The whole store may hang, which says nothing about the snapshot.
    if (cause.code() == FailureCode.STALLED) {
      throw cause;
    }
    tools.store().requireWorking(cause);
    problem(id, cause.isDamage(), place + cause.getMessage());
  }

  /** Each snapshot has its own part of the report, so that none looks intact for lack of room. */
  private void problem(SnapshotId id, boolean isDamage, String reason) {
    int room = SnapshotsVerified.MAX_PROBLEMS / task.snapshots().size();
    long known = problems.stream().filter(problem -> problem.snapshotId().equals(id)).count();
    if (known < room) {
      problems.add(
          new SnapshotProblem(id, isDamage, known == 0 || known < room - 1 ? reason : "and more"));
    }
  }
}
