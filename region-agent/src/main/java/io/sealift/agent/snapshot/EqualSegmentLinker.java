package io.sealift.agent.snapshot;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.ReportMessage.SegmentsLinked;
import io.sealift.protocol.message.SegmentReceipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Links all segments of a disk that equal the older version's, and reports them to the engine. They
 * then need no task and no upload.
 */
public record EqualSegmentLinker(AttemptContext context, AttemptMetrics metrics) {
  /** Reports show progress while a store copies the files. */
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

  /**
   * Returns the linked segments. Links none if they must be read first: tasks and uploads do that
   * on all processors, and keep their work after an interruption.
   *
   * @throws FailureException in an outage, if the store cannot write, or if the work must stop
   * @throws ReportFailedException if Kafka did not acknowledge a report
   */
  public BitSet link(OlderFiles older, DiskHashes newer)
      throws FailureException, ReportFailedException {
    BitSet linked = new BitSet();
    if (older.needsCheck()) {
      return linked;
    }
    List<SegmentReceipt> batch = new ArrayList<>();
    long reportedAtNanos = context.runtime().nanoTime();
    for (int segment : older.equalSegments(newer).stream().toArray()) {
      Optional<SegmentReceipt> receipt = older.linkEqual(segment);
      receipt.ifPresent(batch::add);
      linked.set(segment, receipt.isPresent());
      if (batch.size() == SegmentsLinked.MAX_SEGMENTS
          || context.runtime().nanoTime() - reportedAtNanos > REPORT_INTERVAL.toNanos()) {
        report(older.target(), batch);
        reportedAtNanos = context.runtime().nanoTime();
      }
    }
    report(older.target(), batch);
    return linked;
  }

  /** Reports the receipts, and empties their list. */
  private void report(UnfinishedSnapshot target, List<SegmentReceipt> batch)
      throws StoreException, ReportFailedException {
    if (!batch.isEmpty()) {
      target.store().syncLinks(target.id());
      context.publish(
          new SegmentsLinked(
              context.head(), context.attempt(), context.agentId(), target.id(), batch));
      batch.forEach(
          receipt -> metrics.recordWritten("linked", receipt, target.context().geometry()));
      batch.clear();
    }
  }
}
