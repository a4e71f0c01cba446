package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.BlockBufferPool;
import io.sealift.agent.attempt.CopySlots;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.PatchCipher;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.grant.SourceManifestCache;
import io.sealift.agent.patch.HubPatchCacheWriter;
import io.sealift.agent.patch.PatchWriter;
import io.sealift.agent.pull.PatchDownload;
import io.sealift.agent.pull.RemoteSegment;
import io.sealift.agent.pull.SegmentDownloader;
import io.sealift.agent.pull.SourceRegionClients;
import io.sealift.agent.pull.WholeBlockFetcher;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.EncryptingSegmentWriter;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.TransferCache;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.blocks.disk.BlockCheckCache;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Copies one segment into this region's store. Each block is checked against the digest in the
 * task, and sealed under the copy's own data key.
 *
 * @param slots limits how many segments this agent copies at once
 */
public record CopySegmentHandler(
    UnfinishedSnapshots unfinished,
    DeltaBaseProvider bases,
    SourceRegionClients sources,
    CopySlots slots,
    BlockBufferPool buffers,
    PatchBufferPool pool,
    AttemptMetrics metrics)
    implements TaskHandler<TaskMessage.CopySegment> {

  /**
   * The snapshot to copy from, with its data key and its segment hashes, which were verified
   * against the disk digest in the task.
   */
  private record Source(SourceSnapshot snapshot, DataKey dataKey, DiskHashes hashes) {}

  /**
   * The state of one attempt to copy a segment: its task, source snapshot, target snapshot and
   * output file.
   */
  private record CopyAttempt(
      AttemptContext context,
      TaskMessage.CopySegment task,
      Source source,
      UnfinishedSnapshot target,
      WritableSegmentFile file,
      StageTimer timer) {}

  @Override
  public SegmentSealed run(AttemptContext context, TaskMessage.CopySegment task)
      throws FailureException {
    unfinished.store().requireUnfinished(task.snapshot().snapshotId());
    SourceSnapshot source =
        task.snapshot()
            .source()
            .orElseThrow(
                () ->
                    new FailureException(
                        FailureCode.UNSUPPORTED, "a segment to copy has no source"));
    StageTimer timer = metrics.startTimer(context.runtime());
    String grant = context.requireUsableTicket(task.grantTicket());
    String ticket = context.requireUsableTicket(task.pullTicket());
    try (DataKey sourceKey = sources.grants().get(source, grant, context.trace(), context)) {
      timer.lap(StageTimer.Stage.KEY_SERVICE);
      SourceManifestCache.VerifiedManifest checked =
          sources.manifests().get(task, sourceKey, ticket, context.trace(), context);
      timer.lap(StageTimer.Stage.SOURCE);
      SegmentDownloader.SegmentRequest wanted =
          new SegmentDownloader.SegmentRequest(
              source,
              task.snapshot().geometry(),
              receipt(checked.manifest(), task.segment()),
              ticket,
              task.transfer());
      return copy(context, task, new Source(source, sourceKey, checked.hashes()), wanted, timer);
    }
  }

  private static SegmentReceipt receipt(Manifest source, int segment) throws FailureException {
    return source
        .segment(segment)
        .orElseThrow(
            () ->
                new FailureException(
                    FailureCode.SOURCE_CORRUPT,
                    "segment %d of snapshot %s holds no data"
                        .formatted(segment, source.snapshotId())));
  }

  private SegmentSealed copy(
      AttemptContext context,
      TaskMessage.CopySegment task,
      Source source,
      SegmentDownloader.SegmentRequest wanted,
      StageTimer timer)
      throws FailureException {
    SnapshotGeometry geometry = task.snapshot().geometry();
    try (UnfinishedSnapshot target = unfinished.open(task.prepared(), geometry);
        WritableSegmentFile file = target.create(task.segment(), context.attempt(), context);
        SegmentDownloader pull = new SegmentDownloader(sources, context, wanted, timer)) {
      timer.lap(StageTimer.Stage.KEY_SERVICE);
      SegmentReceipt receipt =
          inTurn(new CopyAttempt(context, task, source, target, file, timer), pull);
      context.check();
      file.complete();
      // Delete the cached partial files only after the result is reported. If the report is lost,
      // the next attempt reuses their blocks.
      context.afterReport(
          () ->
              unfinished.store().cache().deleteParts(task.snapshot().snapshotId(), task.segment()));
      timer.lap(StageTimer.Stage.SYNC);
      metrics.written("copied", receipt, geometry);
      return new SegmentSealed(
          context.head(),
          context.attempt(),
          context.agentId(),
          task.snapshot().snapshotId(),
          receipt,
          pull.receivedBytes().get(),
          Optional.of(timer.times()));
    }
  }

  // Receives the segment while holding a copy slot. The caller syncs the file after the slot is
  // released, so another attempt can use the processor meanwhile.
  private SegmentReceipt inTurn(CopyAttempt work, SegmentDownloader pull) throws FailureException {
    TaskMessage.CopySegment task = work.task();
    SnapshotGeometry geometry = task.snapshot().geometry();
    // Skip the CPU slot on a high-latency link, where attempts mostly wait for the network.
    // Also skip it for patches, whose concurrency the buffer pool already limits.
    boolean hasTurn =
        !sources.links().hasHighLatency(work.source().snapshot().region())
            && !(task.base().isPresent() && task.patch().isPresent() && pull.prefersPatch());
    if (hasTurn) {
      slots.acquire(task.head().jobId(), work.context());
    }
    work.timer().lap(StageTimer.Stage.TURN);
    try (pull;
        BlockBufferPool.Lease loan = buffers.borrow(geometry.blockSizeBytes());
        DeltaBase older = bases.open(task.base(), geometry)) {
      work.timer().lap(StageTimer.Stage.KEY_SERVICE);
      return receive(work, pull, older, loan);
    } finally {
      if (hasTurn) {
        slots.release(task.head().jobId(), work.context());
      }
    }
  }

  private SegmentReceipt receive(
      CopyAttempt work, SegmentDownloader pull, DeltaBase older, BlockBufferPool.Lease loan)
      throws FailureException {
    Source source = work.source();
    AttemptContext context = work.context();
    SnapshotPlan plan = work.task().snapshot();
    SealContext content = new SealContext(source.snapshot().sealId(), plan.geometry());
    if (!older.isPresent()
        && !work.target().wasInterrupted(work.task().segment(), context.attempt())) {
      pull.expectAllBlocks();
    }
    // If the segment has not changed, take its block hashes from the local older version. A repair
    // then asks the source only
    // for damaged blocks, so it also works if the source is damaged elsewhere.
    Optional<BlockHashes> known =
        older.hashes(work.task().segment()).filter(source.hashes()::contains);
    Optional<PatchDownload.LocalDeltaBase> base =
        known.isEmpty() && older.isPresent() ? patchBase(work.task(), older) : Optional.empty();
    try (RemoteSegment segment =
            new RemoteSegment(source.dataKey(), content, source.hashes(), loan, work.timer());
        PatchDownload patch = new PatchDownload(sources.control(), context, pull, segment, base);
        HubPatchCacheWriter hub = new HubPatchCacheWriter(passedOn(work))) {
      Optional<BlockHashes> hashes =
          known.isEmpty() && pull.prefersPatch() ? patch.hashes() : known;
      try (EncryptingSegmentWriter writer =
          work.target()
              .writer(
                  hashes.isPresent() ? hashes.get() : segment.head(pull).hashes(),
                  plan.compressed(),
                  work.file(),
                  work.timer(),
                  pull.receivedBytes())) {
        SegmentReceiver receiver =
            new SegmentReceiver(
                context.runtime(),
                writer.hashes(),
                counting(writer, context),
                loan.block(),
                context);
        work.target().resume(context.attempt(), writer, receiver);
        reuse(work, older, receiver);
        WholeBlockFetcher whole = new WholeBlockFetcher(pull, segment, receiver);
        if (base.isPresent() && whole.wantsPatch()) {
          patch.apply(receiver, pool, hub);
          hub.complete();
        }
        whole.getAll(context);
        return writer.finish(context.attempt());
      }
    }
  }

  /** Writes the blocks that are equal in the older version. A repair hashes all of them. */
  private void reuse(CopyAttempt work, DeltaBase older, SegmentReceiver receiver)
      throws FailureException {
    TaskMessage.CopySegment task = work.task();
    try (BlockCheckCache checks =
        task.isRepair().orElse(false) || !older.isPresent()
            ? BlockCheckCache.NONE
            : unfinished.caches().checks(bases, task.base(), work.target(), task.segment())) {
      receiver.take(older, checks);
    }
  }

  private Optional<PatchDownload.LocalDeltaBase> patchBase(
      TaskMessage.CopySegment task, DeltaBase older) {
    return task.patch()
        .map(
            patch ->
                patch.sourceHasBase() ? ReuseGranularity.ANY_BYTES : ReuseGranularity.WHOLE_PAGES)
        .flatMap(
            reuse ->
                task.base().map(id -> new PatchDownload.LocalDeltaBase(bases, id, older, reuse)));
  }

  /**
   * Returns a factory that caches the received patch under this region's snapshot ids and data key,
   * so that a hub can serve it to its sites. Empty unless the task asks to pass the patch on.
   */
  private Optional<HubPatchCacheWriter.WriterFactory> passedOn(CopyAttempt work) {
    TaskMessage.CopySegment task = work.task();
    TransferCache spare = unfinished.store().cache();
    return task.patch()
        .filter(TaskMessage.Patch::isPassedOn)
        .flatMap(patch -> task.base())
        .map(
            base ->
                head ->
                    new PatchWriter(
                        spare,
                        spare.patch(task.snapshot().snapshotId(), task.segment(), base.value()),
                        new PatchCipher.KeyMaterial(
                            work.target().dataKey(),
                            work.target().content(),
                            bases.secret(base, PatchKind.SHARED)),
                        task.segment(),
                        head.fileLength()));
  }

  private static SegmentWriter counting(SegmentWriter writer, AttemptContext context) {
    AtomicLong written = new AtomicLong();
    return block -> {
      writer.write(block);
      context.recordProgress(written.addAndGet(block.length()));
    };
  }
}
