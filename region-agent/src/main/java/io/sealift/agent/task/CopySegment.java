package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.attempt.CopySlots;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.pull.ParallelPull;
import io.sealift.agent.pull.PulledSegment;
import io.sealift.agent.pull.SegmentPull;
import io.sealift.agent.pull.Sources;
import io.sealift.agent.snapshot.OlderSnapshots;
import io.sealift.agent.snapshot.SealingWriter;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.AttemptFile;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.delta.OlderVersion;
import io.sealift.disk.Blocks;
import io.sealift.protocol.CopyMode;
import io.sealift.protocol.ReportMessage.SegmentSealed;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.SourceSnapshot;
import io.sealift.protocol.TaskMessage;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Copies one segment into this region's store, either unchanged or resealed.
 *
 * @param slots shared by all attempts that copy segments
 */
public record CopySegment(
    UnfinishedSnapshots unfinished,
    OlderSnapshots bases,
    Sources sources,
    CopySlots slots,
    BlockBuffers buffers,
    AttemptMetrics metrics)
    implements Task<TaskMessage.CopySegment> {
  /** One attempt, and where it writes. */
  private record Work(
      AttemptContext context,
      TaskMessage.CopySegment task,
      SegmentPull.Wanted wanted,
      UnfinishedSnapshot target,
      AttemptFile file,
      StageTimer timer) {
    SealingWriter sealing(Blocks blocks) {
      return target.writer(blocks, file, timer);
    }
  }

  @Override
  public SegmentSealed run(AttemptContext context, TaskMessage.CopySegment task)
      throws FailureException {
    SnapshotId snapshot = task.snapshot().snapshotId();
    SnapshotGeometry geometry = task.snapshot().geometry();
    unfinished.store().requireUnfinished(snapshot);
    StageTimer timer = metrics.startTimer();
    SegmentPull.Wanted wanted = wanted(context, task);
    timer.lap(StageTimer.Stage.SOURCE);
    try (UnfinishedSnapshot target = unfinished.open(task.prepared(), geometry);
        AttemptFile file = target.create(task.segment(), context.attempt(), context);
        SegmentPull pull = new SegmentPull(sources, context, wanted, timer)) {
      timer.lap(StageTimer.Stage.KEY_SERVICE);
      SegmentReceipt receipt = inTurn(new Work(context, task, wanted, target, file, timer), pull);
      context.check();
      file.complete();
      timer.lap(StageTimer.Stage.SYNC);
      metrics.written(
          task.mode() == CopyMode.VERBATIM ? "verbatim" : "resealed", receipt, geometry);
      return new SegmentSealed(
          context.head(),
          context.attempt(),
          context.agentId(),
          snapshot,
          receipt,
          pull.receivedBytes(),
          Optional.of(timer.times()));
    }
  }

  /** Finds the segment's file in the source's manifest. */
  private SegmentPull.Wanted wanted(AttemptContext context, TaskMessage.CopySegment task)
      throws FailureException {
    SourceSnapshot source =
        task.snapshot()
            .source()
            .orElseThrow(
                () ->
                    new FailureException(
                        FailureCode.UNSUPPORTED, "a segment to copy has no source"));
    String ticket = context.usable(task.pullTicket());
    SegmentReceipt receipt =
        sources
            .manifests()
            .get(source, task.sourceDigest(), ticket, context.trace(), context)
            .segment(task.segment())
            .orElseThrow(
                () ->
                    new FailureException(
                        FailureCode.SOURCE_CORRUPT,
                        "segment %d of snapshot %s holds no data"
                            .formatted(task.segment(), source.snapshotId())));
    return new SegmentPull.Wanted(
        source, task.snapshot().geometry(), receipt, ticket, task.transfer());
  }

  // An attempt needs a copy slot to move bytes and to borrow buffers. It syncs the file after that,
  // so another attempt can use the processor meanwhile.
  private SegmentReceipt inTurn(Work work, SegmentPull pull) throws FailureException {
    TaskMessage.CopySegment task = work.task();
    SnapshotGeometry geometry = task.snapshot().geometry();
    // On a long link, attempts mostly wait. The next one starts before this one has its last
    // blocks.
    boolean hasTurn = !sources.links().isLong(work.wanted().source().region());
    if (hasTurn) {
      slots.begin(task.head().jobId(), work.context());
    }
    work.timer().lap(StageTimer.Stage.TURN);
    try (pull;
        BlockBuffers.Loan loan = buffers.borrow(geometry.blockSizeBytes());
        OlderVersion older = bases.open(task.base(), geometry)) {
      older.useFor(task.transfer());
      work.timer().lap(StageTimer.Stage.KEY_SERVICE);
      if (task.mode() == CopyMode.VERBATIM) {
        return verbatim(work, pull, older, loan);
      }
      Optional<SegmentReceipt> intact =
          task.repairsBase() ? fromOlder(work, older, loan.plain()) : Optional.empty();
      return intact.isPresent() ? intact.get() : resealed(work, pull, older, loan);
    } finally {
      if (hasTurn) {
        slots.end(task.head().jobId(), work.context());
      }
    }
  }

  // The target uses the source's data key, wrapped for the target region. Each block is still
  // opened, and its plain bytes are dropped: checksums alone would let an attacker on the network
  // create a copy that can never be opened.
  private static SegmentReceipt verbatim(
      Work work, SegmentPull pull, OlderVersion older, BlockBuffers.Loan loan)
      throws FailureException {
    SegmentPull.PulledHead pulled = pull.head(older);
    UnfinishedSnapshot target = work.target();
    CopyJobId job = work.task().head().jobId();
    try (PulledSegment segment =
        new PulledSegment(
            pulled.head(), target.dataKey(), target.content(), job, loan, work.timer())) {
      work.timer().lap(StageTimer.Stage.OPEN);
      ParallelPull.run(work.context(), pull, segment, older, segment.verbatimWriter(work.file()));
    }
    work.file().write(ByteBuffer.wrap(pulled.bytes()), 0);
    work.timer().lap(StageTimer.Stage.WRITE);
    return pulled.head().receipt(work.context().attempt());
  }

  private SegmentReceipt resealed(
      Work work, SegmentPull pull, OlderVersion older, BlockBuffers.Loan loan)
      throws FailureException {
    AttemptContext context = work.context();
    SourceSnapshot source = work.wanted().source();
    SealContext content = new SealContext(source.sealId(), work.wanted().geometry());
    SegmentHead head = pull.head(older).head();
    String ticket = context.usable(work.task().grantTicket().orElseThrow());
    try (DataKey sourceKey = sources.grants().get(source, ticket, context.trace(), context);
        PulledSegment segment =
            new PulledSegment(
                head, sourceKey, content, context.head().jobId(), loan, work.timer());
        SealingWriter writer = work.sealing(segment.blocks())) {
      work.timer().lap(StageTimer.Stage.KEY_SERVICE);
      ParallelPull.run(context, pull, segment, older, writer);
      return writer.finish(context.attempt());
    }
  }

  /**
   * Reseals the segment of the damaged snapshot, so that a repair transfers nothing for it. Empty
   * if a block does not open. The file is then written again, with another salt.
   */
  private static Optional<SegmentReceipt> fromOlder(Work work, OlderVersion older, byte[] plain)
      throws FailureException {
    SegmentReceipt wanted = work.wanted().receipt();
    int segment = wanted.segment();
    Blocks blocks = new Blocks(work.wanted().geometry(), segment, older.dataBlocks(segment));
    if (blocks.bytes() > wanted.plainBytes()) {
      throw new FailureException(
          FailureCode.SOURCE_CORRUPT,
          "segment %d of the source has less data than the damaged snapshot".formatted(segment));
    }
    if (blocks.bytes() < wanted.plainBytes()) {
      return Optional.empty();
    }
    try (SealingWriter writer = work.sealing(blocks)) {
      for (int block : blocks.numbers()) {
        work.context().check();
        if (older.read(segment, block, plain) != blocks.length(block)) {
          return Optional.empty();
        }
        writer.write(block, plain, blocks.length(block));
      }
      work.context().done(blocks.bytes());
      return Optional.of(writer.finish(work.context().attempt()));
    }
  }
}
