package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.rate.RateLimiter;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.StoredDisk;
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
  private final RateLimiter rate;
  private final List<SnapshotVerificationProblem> problems = new ArrayList<>();
  private long blocks;
  private long plainBytes;

  /** A read from the store, which {@link #twice} repeats if it fails. */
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
    this.rate = new RateLimiter(context.runtime(), task.maxBytesPerSecond());
  }

  /**
   * Checks the snapshots, and returns the problems that it found.
   *
   * @throws FailureException if the store is unmounted, unavailable or {@code STALLED}, with {@code
   *     KEY_SERVICE_UNAVAILABLE} if the key service does not answer, or if the attempt must stop
   */
  public SnapshotsVerified run() throws FailureException {
    for (SnapshotVerificationRange check : task.snapshots()) {
      context.check();
      snapshot(check);
    }
    // Wait out the last block's delay now: the next task starts at once, with a new limiter.
    rate.acquire(0, context);
    if (!problems.isEmpty()) {
      store.requireMounted();
    }
    return new SnapshotsVerified(
        context.head(), context.attempt(), context.agentId(), blocks, plainBytes, problems);
  }

  private void snapshot(SnapshotVerificationRange check) throws FailureException {
    SnapshotId id = check.snapshotId();
    try (UnlockedSnapshot opened = twice(() -> snapshots.open(check));
        StoredDisk disk = snapshots.disk(opened, (segment, cause) -> {})) {
      for (SegmentReceipt receipt : opened.manifest().segments()) {
        if (check.covers(receipt.segment())) {
          segment(id, disk, receipt.segment());
        }
      }
    } catch (StoreException e) {
      problem(id, e, "");
    } catch (KmsException e) {
      if (e.code().retryable()) {
        throw e;
      }
      problem(id, e.isLost(), String.valueOf(e.getMessage()));
    }
  }

  private void segment(SnapshotId id, StoredDisk disk, int segment) throws FailureException {
    try {
      BlockSet data = twice(() -> disk.dataBlocks(segment));
      try (VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(disk.geometry().blockSizeBytes())) {
        for (int block : data.numbers()) {
          context.check();
          rate.acquire(data.length(block), context);
          block(
              id,
              block,
              () -> {
                disk.check(segment, block, buffer);
                return buffer.length();
              });
        }
      }
    } catch (StoreException e) {
      problem(id, e, "");
    }
  }

  private void block(SnapshotId id, int block, Read<Integer> read) throws FailureException {
    try {
      int length = twice(read);
      plainBytes += length;
      blocks++;
      metrics.bytes("verified").increment(length);
      context.recordProgress(plainBytes);
    } catch (StoreException e) {
      boolean altered = e.getCause() instanceof EnvelopeException;
      problem(id, e, altered ? "" : "block %d: ".formatted(block));
    }
  }

  /** Reads again after a failure, because one failed read does not prove damage. */
  private <T> T twice(Read<T> read) throws FailureException {
    try {
      return read.get();
    } catch (StoreException e) {
      store.requireWorking(e);
      return read.get();
    }
  }

  private void problem(SnapshotId id, StoreException cause, String place) throws StoreException {
    // Fail the attempt instead of recording damage, because the whole store may be hanging.
    if (cause.code() == FailureCode.STALLED) {
      throw cause;
    }
    store.requireWorking(cause);
    problem(id, cause.isDamage(), place + cause.getMessage());
  }

  /**
   * Records a problem. Each snapshot gets an equal share of the report's limit, so that one
   * snapshot's problems cannot hide those of another.
   */
  private void problem(SnapshotId id, boolean isDamage, String reason) {
    int room = SnapshotsVerified.MAX_PROBLEMS / task.snapshots().size();
    long known = problems.stream().filter(problem -> problem.snapshotId().equals(id)).count();
    if (known < room) {
      problems.add(
          new SnapshotVerificationProblem(
              id,
              isDamage,
              new UntrustedText(known == 0 || known < room - 1 ? reason : "and more")));
    }
  }
}
