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
import io.sealift.agent.snapshot.OlderFiles;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.TransferCache;
import io.sealift.agent.store.WritableSegmentFile;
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
    UnfinishedSnapshots unfinishedSnapshots,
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
    unfinishedSnapshots.store().requireUnfinished(task.snapshot().snapshotId());
    SourceSnapshot source =
        task.snapshot()
            .source()
            .orElseThrow(() ->
                new FailureException(FailureCode.UNSUPPORTED, "a segment to copy has no source"));
    StageTimer timer = metrics.startTimer(context.runtime());
    String grantTicket = context.requireUsableTicket(task.grantTicket());
    String pullTicket = context.requireUsableTicket(task.pullTicket());
    try (DataKey sourceKey =
        sources.sourceKeys().get(source, grantTicket, context.trace(), context)) {
      timer.lap(StageTimer.Stage.KEY_SERVICE);
      SourceManifestCache.VerifiedManifest verifiedManifest =
          sources
              .manifests()
              .get(
                  task.snapshot(),
                  task.sourceDigest(),
                  sourceKey,
                  pullTicket,
                  context.trace(),
                  context);
      timer.lap(StageTimer.Stage.SOURCE);
      SegmentDownloader.SegmentRequest request =
          new SegmentDownloader.SegmentRequest(
              source,
              task.snapshot().geometry(),
              receipt(verifiedManifest.manifest(), task.segment()),
              pullTicket,
              task.transfer());
      return copy(
          context, task, new Source(source, sourceKey, verifiedManifest.hashes()), request, timer);
    }
  }

  private static SegmentReceipt receipt(Manifest source, int segment) throws FailureException {
    return source
        .segment(segment)
        .orElseThrow(() ->
            new FailureException(
                FailureCode.SOURCE_CORRUPT,
                "segment %d of snapshot %s holds no data".formatted(segment, source.snapshotId())));
  }

  private SegmentSealed copy(
      AttemptContext context,
      TaskMessage.CopySegment task,
      Source source,
      SegmentDownloader.SegmentRequest request,
      StageTimer timer)
      throws FailureException {
    SnapshotGeometry geometry = task.snapshot().geometry();
    try (UnfinishedSnapshot target = unfinishedSnapshots.open(task.prepared(), geometry);
        WritableSegmentFile file = target.create(task.segment(), context.attempt(), context);
        SegmentDownloader downloader = new SegmentDownloader(sources, context, request, timer)) {
      timer.lap(StageTimer.Stage.KEY_SERVICE);
      SegmentReceipt receipt =
          receiveInSlot(new CopyAttempt(context, task, source, target, file, timer), downloader);
      context.check();
      if (receipt.keyMask().isEmpty()) {
        file.complete();
      }
      // Delete the cached partial files only after the result is reported. If the report is lost,
      // the next attempt reuses their blocks.
      context.afterReport(() ->
          unfinishedSnapshots
              .store()
              .cache()
              .deleteParts(task.snapshot().snapshotId(), task.segment()));
      timer.lap(StageTimer.Stage.SYNC);
      metrics.recordWritten("copied", receipt, geometry);
      return new SegmentSealed(
          context.head(),
          context.attempt(),
          context.agentId(),
          task.snapshot().snapshotId(),
          receipt,
          downloader.receivedBytes().get(),
          Optional.of(timer.times()));
    }
  }

  // Receives the segment while holding a copy slot. The caller syncs the file after the slot is
  // released, so another attempt can use the processor meanwhile.
  private SegmentReceipt receiveInSlot(CopyAttempt attempt, SegmentDownloader downloader)
      throws FailureException {
    TaskMessage.CopySegment task = attempt.task();
    SnapshotGeometry geometry = task.snapshot().geometry();
    // Skip the CPU slot on a high-latency link, where attempts mostly wait for the network.
    // Also skip it for patches, whose concurrency the buffer pool already limits.
    boolean needsSlot =
        !sources.links().hasHighLatency(attempt.source().snapshot().region())
            && !(task.base().isPresent() && task.patch().isPresent() && downloader.prefersPatch());
    if (needsSlot) {
      slots.acquire(task.head().jobId(), attempt.context());
    }
    attempt.timer().lap(StageTimer.Stage.TURN);
    try (downloader;
        BlockBufferPool.Lease lease = buffers.borrow(geometry.blockSizeBytes());
        DeltaBase base = bases.open(task.base(), geometry)) {
      attempt.timer().lap(StageTimer.Stage.KEY_SERVICE);
      return receive(attempt, downloader, base, lease);
    } finally {
      if (needsSlot) {
        slots.release(task.head().jobId(), attempt.context());
      }
    }
  }

  private SegmentReceipt receive(
      CopyAttempt attempt,
      SegmentDownloader downloader,
      DeltaBase deltaBase,
      BlockBufferPool.Lease lease)
      throws FailureException {
    Source source = attempt.source();
    AttemptContext context = attempt.context();
    SnapshotPlan plan = attempt.task().snapshot();
    SealContext sealContext = new SealContext(source.snapshot().sealId(), plan.geometry());
    if (!deltaBase.isPresent()
        && !attempt.target().wasInterrupted(attempt.task().segment(), context.attempt())) {
      downloader.expectAllBlocks();
    }
    // If the segment has not changed, take its block hashes from the local older version. A repair
    // then asks the source only for damaged blocks, so it also works if the source is damaged
    // elsewhere.
    Optional<BlockHashes> baseHashes =
        deltaBase.hashes(attempt.task().segment()).filter(source.hashes()::contains);
    Optional<PatchDownload.LocalDeltaBase> base =
        baseHashes.isEmpty() && deltaBase.isPresent()
            ? patchBase(attempt.task(), deltaBase)
            : Optional.empty();
    try (RemoteSegment segment =
            new RemoteSegment(
                source.dataKey(), sealContext, source.hashes(), lease, attempt.timer());
        PatchDownload patch =
            new PatchDownload(sources.control(), context, downloader, segment, base);
        HubPatchCacheWriter hubCache = new HubPatchCacheWriter(hubCacheWriterFactory(attempt));
        OlderFiles older =
            OlderFiles.open(
                bases.snapshots(),
                attempt.task().base(),
                attempt.task().sharing(),
                attempt.target(),
                context)) {
      Optional<BlockHashes> knownHashes =
          baseHashes.isEmpty() && downloader.prefersPatch() ? patch.hashes() : baseHashes;
      BlockHashes hashes =
          knownHashes.isPresent() ? knownHashes.get() : segment.head(downloader).hashes();
      Optional<SegmentReceipt> linked = older.linkIfEqual(hashes);
      if (linked.isPresent()) {
        return linked.get();
      }
      try (EncryptingSegmentWriter writer =
          attempt
              .target()
              .writer(
                  hashes,
                  older.linkBase(hashes),
                  plan.compressed(),
                  attempt.file(),
                  attempt.timer(),
                  downloader.receivedBytes())) {
        SegmentReceiver receiver =
            new SegmentReceiver(
                context.runtime(),
                writer.hashes(),
                withProgress(writer, context),
                lease.block(),
                context);
        receiver.skip(writer.baseBlocks());
        attempt.target().resume(context.attempt(), writer, receiver);
        receiver.reuseLocalBlocks(deltaBase);
        WholeBlockFetcher wholeBlockFetcher = new WholeBlockFetcher(downloader, segment, receiver);
        if (base.isPresent() && wholeBlockFetcher.prefersPatch()) {
          patch.apply(receiver, pool, hubCache);
          hubCache.complete();
        }
        wholeBlockFetcher.fetchAll(context);
        return writer.finish(context.attempt());
      }
    }
  }

  private Optional<PatchDownload.LocalDeltaBase> patchBase(
      TaskMessage.CopySegment task, DeltaBase base) {
    return task.patch()
        .map(patch ->
            patch.sourceHasBase() ? ReuseGranularity.ANY_BYTES : ReuseGranularity.WHOLE_PAGES)
        .flatMap(reuse ->
            task.base().map(id -> new PatchDownload.LocalDeltaBase(bases, id, base, reuse)));
  }

  /**
   * Returns a factory that caches the received patch under this region's snapshot ids and data key,
   * so that a hub can serve it to its sites. Empty unless the task asks to pass the patch on.
   */
  private Optional<HubPatchCacheWriter.WriterFactory> hubCacheWriterFactory(CopyAttempt attempt) {
    TaskMessage.CopySegment task = attempt.task();
    TransferCache cache = unfinishedSnapshots.store().cache();
    return task.patch()
        .filter(TaskMessage.Patch::isPassedOn)
        .flatMap(patch -> task.base())
        .map(base ->
            table ->
                new PatchWriter(
                    cache,
                    cache.patchPath(task.snapshot().snapshotId(), task.segment(), base.value()),
                    new PatchCipher.KeyMaterial(
                        attempt.target().dataKey(),
                        attempt.target().context(),
                        bases.secret(base, PatchKind.SHARED)),
                    task.segment(),
                    table.fileLength()));
  }

  private static SegmentWriter withProgress(
      EncryptingSegmentWriter writer, AttemptContext context) {
    AtomicLong writtenBytes = new AtomicLong(writer.baseBlocks().bytes());
    return block -> {
      writer.write(block);
      context.recordProgress(writtenBytes.addAndGet(block.length()));
    };
  }
}
