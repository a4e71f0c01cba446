package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.rate.RateLimiter;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.StoredDisk;
import io.sealift.agent.snapshot.StoredSegment;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.ReportMessage.SnapshotsVerified;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotVerificationProblem;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * One attempt to check snapshots for damage. It reads each manifest from the store, and checks
 * every block of the task's segments against the digest. Confined to the attempt's thread.
 */
public final class VerifySnapshotsHandler {
  private final SegmentStore store;
  private final CommittedSnapshots snapshots;
  private final AttemptMetrics metrics;
  private final AttemptContext context;
  private final TaskMessage.VerifySnapshots task;
  private final RateLimiter rateLimiter;
  private final List<SnapshotVerificationProblem> problems = new ArrayList<>();

  /** The segments in which any snapshot has had a problem. Their frames are always read. */
  private final BitSet suspectSegments = new BitSet();

  private long verifiedBlocks;
  private long plainBytes;

  /** A read from the store, which {@link #retryOnce} repeats if it fails. */
  private interface Read<T> {
    T get() throws FailureException;
  }

  public VerifySnapshotsHandler(
      SegmentStore store,
      CommittedSnapshots snapshots,
      AttemptMetrics metrics,
      AttemptContext context,
      TaskMessage.VerifySnapshots task) {
    this.store = store;
    this.snapshots = snapshots;
    this.metrics = metrics;
    this.context = context;
    this.task = task;
    this.rateLimiter = new RateLimiter(context.runtime(), task.maxBytesPerSecond());
  }

  /**
   * Checks the snapshots, and returns the problems that it found.
   *
   * @throws FailureException if the store is unmounted, unavailable or {@code STALLED}, with {@code
   *     KEY_SERVICE_UNAVAILABLE} if the key service does not answer, or if the attempt must stop
   */
  public SnapshotsVerified run() throws FailureException {
    for (SnapshotVerificationRange range : task.snapshots()) {
      context.check();
      verifySnapshot(range);
    }
    // Wait out the last block's delay now: the next task starts at once, with a new limiter.
    rateLimiter.acquire(0, context);
    if (!problems.isEmpty()) {
      store.requireMounted();
    }
    return new SnapshotsVerified(
        context.head(), context.attempt(), context.agentId(), verifiedBlocks, plainBytes, problems);
  }

  private void verifySnapshot(SnapshotVerificationRange range) throws FailureException {
    SnapshotId id = range.snapshotId();
    try (UnlockedSnapshot snapshot = retryOnce(() -> snapshots.open(range));
        StoredDisk disk =
            snapshots.disk(snapshot, (segment, cause) -> suspectSegments.set(segment));
        CheckedFrames checked = CheckedFrames.of(store, snapshots, range)) {
      for (SegmentReceipt receipt : snapshot.manifest().segments()) {
        if (range.covers(receipt.segment())) {
          verifySegment(id, disk, receipt.segment(), checked);
        }
      }
    } catch (StoreException e) {
      recordProblem(id, e, "");
    } catch (KmsException e) {
      if (e.code().retryable()) {
        throw e;
      }
      recordProblem(id, e.isLost(), String.valueOf(e.getMessage()));
    }
  }

  private void verifySegment(SnapshotId id, StoredDisk disk, int segment, CheckedFrames checked)
      throws FailureException {
    try {
      StoredSegment stored = retryOnce(() -> disk.segment(segment).orElseThrow());
      BlockSet dataBlocks =
          stored
              .head()
              .hashes()
              .blocks()
              .without(suspectSegments.get(segment) ? new BitSet() : checked.in(stored));
      try (VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(disk.geometry().blockSizeBytes())) {
        for (int block : dataBlocks.numbers()) {
          context.check();
          rateLimiter.acquire(dataBlocks.length(block), context);
          verifyBlock(
              id,
              block,
              () -> {
                disk.check(segment, block, buffer);
                return buffer.length();
              });
        }
      }
    } catch (StoreException e) {
      recordProblem(id, e, "");
    }
  }

  private void verifyBlock(SnapshotId id, int block, Read<Integer> read) throws FailureException {
    try {
      int length = retryOnce(read);
      plainBytes += length;
      verifiedBlocks++;
      metrics.bytes("verified").increment(length);
      context.recordProgress(plainBytes);
    } catch (StoreException e) {
      boolean altered = e.getCause() instanceof EnvelopeException;
      recordProblem(id, e, altered ? "" : "block %d: ".formatted(block));
    }
  }

  /** Reads again after a failure, because one failed read does not prove damage. */
  private <T> T retryOnce(Read<T> read) throws FailureException {
    try {
      return read.get();
    } catch (StoreException e) {
      store.requireAvailable(e);
      return read.get();
    }
  }

  private void recordProblem(SnapshotId id, StoreException cause, String messagePrefix)
      throws StoreException {
    // Fail the attempt instead of recording damage, because the whole store may be hanging.
    if (cause.code() == FailureCode.STALLED) {
      throw cause;
    }
    store.requireAvailable(cause);
    recordProblem(id, cause.isDamage(), messagePrefix + cause.getMessage());
  }

  /**
   * Records a problem. Each snapshot gets an equal share of the report's limit, so that one
   * snapshot's problems cannot hide those of another.
   */
  private void recordProblem(SnapshotId id, boolean isDamage, String reason) {
    int maxProblems = SnapshotsVerified.MAX_PROBLEMS / task.snapshots().size();
    long problemCount =
        problems.stream().filter(problem -> problem.snapshotId().equals(id)).count();
    if (problemCount < maxProblems) {
      problems.add(
          new SnapshotVerificationProblem(
              id,
              isDamage,
              new UntrustedText(
                  problemCount == 0 || problemCount < maxProblems - 1 ? reason : "and more")));
    }
  }
}
