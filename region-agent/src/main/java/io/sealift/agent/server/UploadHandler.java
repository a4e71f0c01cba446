package io.sealift.agent.server;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.RunningAttempts;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.attempt.StopPolicy;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.patch.ImportedFingerprints;
import io.sealift.agent.server.PendingTransferRegistry.AnnouncedTransfer;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.EncryptingSegmentWriter;
import io.sealift.agent.snapshot.EqualSegmentLinker;
import io.sealift.agent.snapshot.OlderFiles;
import io.sealift.agent.snapshot.StoredSegment;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.agent.task.AttemptRunner;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.FingerprintHelpers;
import io.sealift.blocks.patch.FingerprintResponder;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.blocks.transfer.ChannelSegmentSource;
import io.sealift.blocks.transfer.LinkSpeedEstimator;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.blocks.transfer.SegmentOffer;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.model.AccountId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.IdSource;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.model.TraceParent;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SegmentToCommit;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.Time;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Receives one segment from a user, and stores it encrypted. The upload is reported to the engine
 * before it is acknowledged to the user. Thread-safe.
 */
public final class UploadHandler {
  private static final int MAX_LINKS = 1024;
  private static final int TASK_ID_DIGITS = 24;

  /** For fewer changed blocks in a segment, the further round trip of a patch does not pay. */
  private static final int MIN_REBUILT_BLOCKS = 4;

  private final UnfinishedSnapshots unfinishedSnapshots;
  private final DeltaBaseProvider bases;
  private final PatchBufferPool pool;

  /**
   * An empty pool that serves only as a mutex, so that one upload at a time queues for the shared
   * buffer pool.
   */
  private final PatchBufferPool uploadMutex;

  /**
   * One mutex per account, which lets only one of its uploads at a time queue for the shared patch
   * buffers, so that no account crowds out another.
   */
  private final LoadingCache<AccountId, PatchBufferPool> accountMutexes;

  private final AttemptContext.Dependencies dependencies;
  private final AttemptMetrics metrics;
  private final IdSource ids;
  private final RunningAttempts runningAttempts;
  private final UploadQuotaReservations reservations = new UploadQuotaReservations();

  /** The measured speed of each import's upload. */
  private final LoadingCache<CopyJobId, LinkSpeedEstimator> speedEstimators;

  /**
   * Creates the handler.
   *
   * @param attempts the runner of the agent's tasks, which also tracks each upload as a running
   *     attempt
   */
  public UploadHandler(
      UnfinishedSnapshots unfinishedSnapshots,
      DeltaBaseProvider bases,
      PatchBufferPool pool,
      AttemptRunner attempts) {
    this.unfinishedSnapshots = unfinishedSnapshots;
    this.bases = bases;
    this.pool = pool;
    this.dependencies = attempts.dependencies();
    this.metrics = attempts.metrics();
    this.ids = attempts.ids();
    this.runningAttempts = attempts.running();
    Time time = dependencies.runtime();
    this.uploadMutex = new PatchBufferPool(time, 0);
    this.accountMutexes =
        Caffeine.newBuilder().weakValues().build(account -> new PatchBufferPool(time, 0));
    this.speedEstimators =
        Caffeine.newBuilder().maximumSize(MAX_LINKS).build(job -> new LinkSpeedEstimator(time));
  }

  /**
   * Creates the context of an upload. An upload has no task, so each segment gets a stable
   * synthetic task id, and its progress counts only once.
   */
  AttemptContext begin(TransferTicket.Upload ticket, int segment, TraceParent trace) {
    AttemptId attempt = new AttemptId(AttemptId.PREFIX + ids.next());
    String segmentHash =
        Hashes.sha256Hex((ticket.snapshotId() + "/" + segment).getBytes(StandardCharsets.US_ASCII));
    TaskHeader ticketHead = ticket.head();
    TaskHeader head =
        new TaskHeader(
            new TaskId(TaskId.PREFIX + segmentHash.substring(0, TASK_ID_DIGITS)),
            ticketHead.dispatch(),
            ticketHead.jobId(),
            ticketHead.region(),
            ticketHead.epoch());
    return new AttemptContext(dependencies, trace, head, attempt, StopPolicy.CANCEL_OR_PAUSE);
  }

  /**
   * Receives and stores one segment, reports it to the engine, and then sends the client the id of
   * the attempt that wrote the segment's file.
   */
  void handle(
      AttemptContext context, AnnouncedTransfer transfer, int segment, SealedChannel channel)
      throws HttpRefusalException, FailureException, ReportFailedException {
    TransferTicket.Upload ticket = (TransferTicket.Upload) transfer.ticket();
    runningAttempts.register(context, Optional.empty(), () -> {});
    try (UnfinishedSnapshot target = open(ticket, segment, transfer.trace())) {
      requireUnfinished(ticket);
      AtomicLong receivedBytes = new AtomicLong();
      ChannelSegmentSource source =
          new ChannelSegmentSource(
              channel,
              ticket.geometry(),
              segment,
              bytes -> {
                receivedBytes.addAndGet(bytes);
                metrics.bytes("uploaded").increment(bytes);
                context.rateLimiter().acquire(bytes, channel.keepAliveSignal());
              });
      Upload upload = new Upload(context, transfer, ticket, channel, source, receivedBytes);
      // If the segment was uploaded before, compare hashes instead of writing a second file,
      // because the quota counts only one file per segment.
      List<SegmentFileName> earlierFiles =
          unfinishedSnapshots.store().files(ticket.snapshotId(), segment);
      Optional<SegmentReceipt> existingReceipt = findMatchingFile(upload, target, earlierFiles);
      SegmentReceipt receipt =
          existingReceipt.isPresent()
              ? existingReceipt.get()
              : linkOrSeal(upload, target, earlierFiles);
      context.publish(
          new SegmentSealed(
              context.head(),
              receipt.attempt(),
              dependencies.agentId(),
              ticket.snapshotId(),
              receipt,
              receivedBytes.get(),
              Optional.empty()));
      unfinishedSnapshots.store().cache().deleteParts(ticket.snapshotId(), segment);
      metrics.recordImported(receipt, ticket.geometry());
      source.sendDone(receipt.attempt().value().getBytes(StandardCharsets.US_ASCII));
    } finally {
      runningAttempts.unregister(context);
      dependencies.directives().attemptEnded(ticket.head().jobId());
    }
  }

  /** Links the segments that equal the older version's, and tells the client which they are. */
  void link(AttemptContext context, AnnouncedTransfer transfer, SealedChannel channel)
      throws HttpRefusalException, FailureException, ReportFailedException {
    TransferTicket.Upload ticket = (TransferTicket.Upload) transfer.ticket();
    runningAttempts.register(context, Optional.empty(), () -> {});
    try (UnfinishedSnapshot target = open(ticket, 0, transfer.trace())) {
      requireUnfinished(ticket);
      SegmentOffer offer = new SegmentOffer(channel);
      DiskHashes hashes = offer.receive(ticket.geometry());
      try (OlderFiles older = olderFiles(transfer, ticket, target, channel)) {
        offer.answer(new EqualSegmentLinker(context, metrics).link(older, hashes));
      }
    } finally {
      runningAttempts.unregister(context);
      dependencies.directives().attemptEnded(ticket.head().jobId());
    }
  }

  private OlderFiles olderFiles(
      AnnouncedTransfer transfer,
      TransferTicket.Upload ticket,
      UnfinishedSnapshot target,
      SealedChannel channel)
      throws FailureException {
    return OlderFiles.open(
        bases.on(KeyAuditContext.of(ticket).in(transfer.trace())).snapshots(),
        transfer.mode() == TransferMode.FULL ? Optional.empty() : ticket.base(),
        ticket.sharing(),
        target,
        channel.keepAliveSignal());
  }

  /** A running upload, after the client has sent the hashes of its blocks. */
  private record Upload(
      AttemptContext context,
      AnnouncedTransfer transfer,
      TransferTicket.Upload ticket,
      SealedChannel channel,
      ChannelSegmentSource source,
      AtomicLong receivedBytes) {}

  private SegmentReceipt linkOrSeal(
      Upload upload, UnfinishedSnapshot target, List<SegmentFileName> unreadableFiles)
      throws HttpRefusalException, FailureException {
    try (OlderFiles older =
        olderFiles(upload.transfer(), upload.ticket(), target, upload.channel())) {
      Optional<SegmentReceipt> linked = older.linkIfEqual(upload.source().hashes());
      return linked.isPresent() ? linked.get() : seal(upload, target, older, unreadableFiles);
    }
  }

  private SegmentReceipt seal(
      Upload upload,
      UnfinishedSnapshot target,
      OlderFiles older,
      List<SegmentFileName> unreadableFiles)
      throws HttpRefusalException, FailureException {
    BlockHashes hashes = upload.source().hashes();
    BlockSet blocks = hashes.blocks();
    AttemptId attempt = upload.context().attempt();
    reservations.reserve(upload.ticket().account(), blocks.bytes(), upload.ticket().roomBytes());
    try (WritableSegmentFile file =
            target.create(blocks.segment(), attempt, upload.channel().keepAliveSignal());
        EncryptingSegmentWriter writer =
            target.writer(
                hashes,
                older.linkBase(hashes),
                upload.ticket().compressed(),
                file,
                StageTimer.unreported(dependencies.runtime()),
                upload.receivedBytes())) {
      // A later version gets its fingerprints from the patch against its older version.
      Optional<ImportedFingerprints.Draft> fingerprints =
          upload.ticket().sharing().isPresent()
              ? Optional.empty()
              : new ImportedFingerprints(unfinishedSnapshots.caches(), target).draft(blocks);
      receive(upload, target, writer, fingerprints);
      SegmentReceipt receipt = writer.finish(attempt);
      upload.context().check();
      upload.transfer().stop().check();
      // Check again: during a slow upload, the snapshot or this segment may have been finished.
      requireUnfinished(upload.ticket());
      Set<SegmentFileName> expectedFiles = new HashSet<>(unreadableFiles);
      receipt.baseFile().ifPresent(base -> expectedFiles.add(base.name()));
      if (!expectedFiles.containsAll(
          unfinishedSnapshots.store().files(upload.ticket().snapshotId(), blocks.segment()))) {
        throw new HttpRefusalException(
            409, "another upload of the segment was faster; send it again");
      }
      file.complete();
      fingerprints.ifPresent(ImportedFingerprints.Draft::save);
      return receipt;
    } finally {
      reservations.release(upload.ticket().account(), blocks.bytes());
    }
  }

  private void requireUnfinished(TransferTicket.Upload ticket)
      throws HttpRefusalException, FailureException {
    if (unfinishedSnapshots.store().manifest(ticket.snapshotId()).isPresent()) {
      throw new HttpRefusalException(409, "the image is complete and takes no more uploads");
    }
  }

  /**
   * Handles a repeated upload, for example after a lost response, by comparing its hashes with
   * those of the file already stored. Returns nothing if no earlier file is readable.
   */
  private static Optional<SegmentReceipt> findMatchingFile(
      Upload upload, UnfinishedSnapshot target, List<SegmentFileName> earlierFiles)
      throws FailureException {
    for (SegmentFileName name : earlierFiles) {
      SegmentHead head;
      try (StoredSegment stored =
          target.open(new SegmentToCommit(name.segment(), name.attempt(), Optional.empty()))) {
        head = stored.head();
      } catch (StoreException e) {
        if (e.code() != FailureCode.SOURCE_CORRUPT) {
          throw e;
        }
        // The file is linked, or damaged, or a restore has lost its data key. The commit deletes it
        // unless the segment needs it.
        continue;
      }
      if (!head.hashes().isSameAs(upload.source().hashes())) {
        throw new FailureException(
            FailureCode.FILE_REFUSED,
            "segment %d was uploaded before with other bytes; cancel the import and start it again"
                .formatted(name.segment()));
      }
      return Optional.of(head.receipt(name.attempt()));
    }
    return Optional.empty();
  }

  private void receive(
      Upload upload,
      UnfinishedSnapshot target,
      EncryptingSegmentWriter writer,
      Optional<ImportedFingerprints.Draft> fingerprints)
      throws FailureException {
    TransferMode mode = upload.transfer().mode();
    TransferTicket.Upload ticket = upload.ticket();
    Optional<SnapshotId> base = mode == TransferMode.FULL ? Optional.empty() : ticket.base();
    KeyAuditContext auditContext = KeyAuditContext.of(ticket).in(upload.context().trace());
    LinkSpeedEstimator speedEstimator = speedEstimators.get(ticket.head().jobId());
    UploadProgressReporter progress =
        new UploadProgressReporter(upload.context(), upload.channel());
    ChannelSegmentSource source = upload.source();
    try (DeltaBase deltaBase = bases.on(auditContext).open(base, ticket.geometry());
        VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(ticket.geometry().blockSizeBytes())) {
      SegmentWriter counting = progress.counting(writer);
      SegmentReceiver receiver =
          new SegmentReceiver(
              dependencies.runtime(),
              source.hashes(),
              fingerprints.map(draft -> draft.recording(counting)).orElse(counting),
              buffer,
              progress);
      receiver.skip(writer.baseBlocks());
      target.resume(upload.context().attempt(), writer, receiver);
      receiver.reuseLocalBlocks(deltaBase);
      // In a rebuilt disk, most blocks differ although the site has almost all of their data. A
      // patch is then far smaller than the blocks, however fast the link is.
      boolean looksRebuilt =
          mode == TransferMode.AUTO
              && receiver.missing().count() > source.hashes().blocks().count() / 2
              && receiver.missing().count() >= MIN_REBUILT_BLOCKS
              && deltaBase
                  .hashes(source.hashes().blocks().segment())
                  .filter(older -> !older.blocks().isEmpty())
                  .isPresent();
      if (receiver.wantsPatch(
          source,
          speedEstimator,
          looksRebuilt
              ? LinkSpeedEstimator.SendMode.PATCH
              : speedEstimator.sendMode(mode, upload.context().rateLimiter().bytesPerSecond()))) {
        // Patching leaks nothing to the uploader, because a ticket names only an older version that
        // the uploader may read anyway.
        source.receivePatch(
            receiver,
            deltaBase,
            new FingerprintResponder(
                    deltaBase,
                    PageHasher.of(ticket.snapshotId()),
                    ReuseGranularity.ANY_BYTES,
                    upload.channel().keepAliveSignal())
                .withHelpers(
                    new FingerprintHelpers(
                        dependencies.runtime(),
                        pool,
                        () -> bases.on(auditContext).open(base, ticket.geometry()))),
            progress.lender(accountMutexes.get(ticket.account()), uploadMutex, pool),
            progress);
      }
      receiver.fetch(receiver.missing(), source);
    }
  }

  private UnfinishedSnapshot open(TransferTicket.Upload ticket, int segment, TraceParent trace)
      throws HttpRefusalException, FailureException {
    if (segment >= ticket.geometry().segmentCount()) {
      throw new HttpRefusalException(404, "no such segment");
    }
    return unfinishedSnapshots
        .on(KeyAuditContext.of(ticket).in(trace))
        .open(ticket.prepared(), ticket.geometry());
  }
}
