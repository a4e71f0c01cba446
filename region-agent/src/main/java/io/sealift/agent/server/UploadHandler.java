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
import io.sealift.agent.server.PendingTransferRegistry.AnnouncedTransfer;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.EncryptingSegmentWriter;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.agent.task.AttemptRunner;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.blocks.disk.BlockCheckCache;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.transfer.ChannelSegmentSource;
import io.sealift.blocks.transfer.LinkSpeedEstimator;
import io.sealift.blocks.transfer.SealedChannel;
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
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.Time;
import io.sealift.security.signature.Hashes;
import io.sealift.security.ticket.TransferTicket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Receives one segment from a user, and stores it encrypted. The upload is reported to the engine
 * before it is acknowledged to the user. Thread-safe.
 */
public final class UploadHandler {
  private static final int MAX_LINKS = 1024;
  private static final int TASK_DIGITS = 24;

  private final UnfinishedSnapshots unfinished;
  private final DeltaBaseProvider bases;
  private final PatchBufferPool pool;

  /**
   * An empty pool that serves only as a mutex, so that one upload at a time uses the shared buffer
   * pool.
   */
  private final PatchBufferPool turns;

  /**
   * One mutex per account, which lets only one of its uploads at a time queue for the shared patch
   * buffers, so that no account crowds out another.
   */
  private final LoadingCache<AccountId, PatchBufferPool> accountTurns;

  private final AttemptContext.Dependencies dependencies;
  private final AttemptMetrics metrics;
  private final IdSource ids;
  private final RunningAttempts running;
  private final UploadQuotaReservations unreported = new UploadQuotaReservations();

  /** The measured speed of each import's upload. */
  private final LoadingCache<CopyJobId, LinkSpeedEstimator> links;

  /**
   * Creates the handler.
   *
   * @param attempts the runner of the agent's tasks, which also tracks each upload as a running
   *     attempt
   */
  public UploadHandler(
      UnfinishedSnapshots unfinished,
      DeltaBaseProvider bases,
      PatchBufferPool pool,
      AttemptRunner attempts) {
    this.unfinished = unfinished;
    this.bases = bases;
    this.pool = pool;
    this.dependencies = attempts.dependencies();
    this.metrics = attempts.metrics();
    this.ids = attempts.ids();
    this.running = attempts.running();
    Time time = dependencies.runtime();
    this.turns = new PatchBufferPool(time, 0);
    this.accountTurns =
        Caffeine.newBuilder().weakValues().build(account -> new PatchBufferPool(time, 0));
    this.links =
        Caffeine.newBuilder().maximumSize(MAX_LINKS).build(job -> new LinkSpeedEstimator(time));
  }

  /**
   * Creates the context of an upload. An upload has no task, so each segment gets a stable
   * synthetic task id, and its progress counts only once.
   */
  AttemptContext begin(TransferTicket.Upload ticket, int segment, TraceParent trace) {
    AttemptId attempt = new AttemptId(AttemptId.PREFIX + ids.next());
    String place =
        Hashes.sha256Hex((ticket.snapshotId() + "/" + segment).getBytes(StandardCharsets.US_ASCII));
    TaskHeader job = ticket.head();
    TaskHeader head =
        new TaskHeader(
            new TaskId(TaskId.PREFIX + place.substring(0, TASK_DIGITS)),
            job.dispatch(),
            job.jobId(),
            job.region(),
            job.epoch());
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
    running.started(context, Optional.empty(), () -> {});
    try (UnfinishedSnapshot target = open(ticket, segment, transfer.trace())) {
      requireUnfinished(ticket);
      AtomicLong received = new AtomicLong();
      ChannelSegmentSource source =
          new ChannelSegmentSource(
              channel,
              ticket.geometry(),
              segment,
              bytes -> {
                received.addAndGet(bytes);
                metrics.bytes("uploaded").increment(bytes);
                context.rateLimiter().acquire(bytes, channel.whileWorking());
              });
      Upload upload = new Upload(context, transfer, ticket, channel, source, received);
      // If the segment was uploaded before, compare hashes instead of writing a second file,
      // because the quota counts only one file per segment.
      List<SegmentFileName> earlier = unfinished.store().files(ticket.snapshotId(), segment);
      Optional<SegmentReceipt> stored = compare(upload, target, earlier);
      SegmentReceipt receipt = stored.isPresent() ? stored.get() : seal(upload, target, earlier);
      context.publish(
          new SegmentSealed(
              context.head(),
              receipt.attempt(),
              dependencies.agentId(),
              ticket.snapshotId(),
              receipt,
              received.get(),
              Optional.empty()));
      unfinished.store().cache().deleteParts(ticket.snapshotId(), segment);
      metrics.imported(receipt, ticket.geometry());
      source.done(receipt.attempt().value().getBytes(StandardCharsets.US_ASCII));
    } finally {
      running.ended(context);
      dependencies.directives().attemptEnded(ticket.head().jobId());
    }
  }

  /** A running upload, after the client has sent the hashes of its blocks. */
  private record Upload(
      AttemptContext context,
      AnnouncedTransfer transfer,
      TransferTicket.Upload ticket,
      SealedChannel channel,
      ChannelSegmentSource source,
      AtomicLong received) {}

  private SegmentReceipt seal(
      Upload upload, UnfinishedSnapshot target, List<SegmentFileName> unreadable)
      throws HttpRefusalException, FailureException {
    BlockHashes hashes = upload.source().hashes();
    BlockSet blocks = hashes.blocks();
    AttemptId attempt = upload.context().attempt();
    unreported.take(upload.ticket().account(), blocks.bytes(), upload.ticket().roomBytes());
    try (WritableSegmentFile file =
            target.create(blocks.segment(), attempt, upload.channel().whileWorking());
        EncryptingSegmentWriter writer =
            target.writer(
                hashes,
                upload.ticket().compressed(),
                file,
                StageTimer.unreported(dependencies.runtime()),
                upload.received())) {
      receive(upload, target, writer);
      SegmentReceipt receipt = writer.finish(attempt);
      upload.context().check();
      upload.transfer().stop().check();
      // Check again: during a slow upload, the snapshot or this segment may have been finished.
      requireUnfinished(upload.ticket());
      if (!unreadable.containsAll(
          unfinished.store().files(upload.ticket().snapshotId(), blocks.segment()))) {
        throw new HttpRefusalException(
            409, "another upload of the segment was faster; send it again");
      }
      file.complete();
      return receipt;
    } finally {
      unreported.free(upload.ticket().account(), blocks.bytes());
    }
  }

  private void requireUnfinished(TransferTicket.Upload ticket)
      throws HttpRefusalException, FailureException {
    if (unfinished.store().manifest(ticket.snapshotId()).isPresent()) {
      throw new HttpRefusalException(409, "the image is complete and takes no more uploads");
    }
  }

  /**
   * Handles a repeated upload, for example after a lost response, by comparing its hashes with
   * those of the file already stored. Returns nothing if no earlier file is readable.
   */
  private static Optional<SegmentReceipt> compare(
      Upload upload, UnfinishedSnapshot target, List<SegmentFileName> earlier)
      throws FailureException {
    for (SegmentFileName name : earlier) {
      SegmentHead head;
      try {
        head = target.head(name);
      } catch (StoreException e) {
        if (e.code() != FailureCode.SOURCE_CORRUPT) {
          throw e;
        }
        // The file is damaged, or a restore has lost its data key. The commit will delete it.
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

  private void receive(Upload upload, UnfinishedSnapshot target, EncryptingSegmentWriter writer)
      throws FailureException {
    TransferMode transfer = upload.transfer().transfer();
    TransferTicket.Upload ticket = upload.ticket();
    Optional<SnapshotId> base = transfer == TransferMode.FULL ? Optional.empty() : ticket.base();
    KeyAuditContext work = KeyAuditContext.of(ticket).in(upload.context().trace());
    LinkSpeedEstimator link = links.get(ticket.head().jobId());
    UploadProgressReporter progress =
        new UploadProgressReporter(upload.context(), upload.channel());
    ChannelSegmentSource source = upload.source();
    try (DeltaBase older = bases.on(work).open(base, ticket.geometry());
        VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(ticket.geometry().blockSizeBytes())) {
      SegmentReceiver receiver =
          new SegmentReceiver(
              dependencies.runtime(), source.hashes(), progress.counting(writer), buffer, progress);
      target.resume(upload.context().attempt(), writer, receiver);
      if (older.isPresent()) {
        try (BlockCheckCache checks =
            unfinished
                .caches()
                .checks(bases.on(work), base, target, source.hashes().blocks().segment())) {
          receiver.take(older, checks);
        }
      }
      if (receiver.wantsPatch(
          source, link, link.sendMode(transfer, upload.context().rateLimiter().bytesPerSecond()))) {
        // Patching leaks nothing to the uploader, because a ticket names only an older version that
        // the uploader may read anyway.
        source.patch(
            receiver,
            older,
            PageHasher.of(ticket.snapshotId()),
            progress.lender(accountTurns.get(ticket.account()), turns, pool),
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
    return unfinished
        .on(KeyAuditContext.of(ticket).in(trace))
        .open(ticket.prepared(), ticket.geometry());
  }
}
