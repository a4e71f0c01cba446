package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.BaseDisk;
import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.attempt.LinkConnections;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.envelope.SegmentOpener;
import io.sealift.agent.envelope.SegmentSealer;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.KeyCache;
import io.sealift.agent.pull.BlockTransfer;
import io.sealift.agent.pull.BlockTransfer.SourceSegment;
import io.sealift.agent.pull.BlockTransfer.Work;
import io.sealift.agent.pull.SegmentPull;
import io.sealift.agent.pull.SegmentPull.PulledHead;
import io.sealift.agent.store.AttemptFile;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.CopyMode;
import io.sealift.protocol.PreparedSnapshot;
import io.sealift.protocol.ReportMessage.SegmentSealed;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.SourceSnapshot;
import io.sealift.protocol.TaskMessage;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Copies one segment into this region's store, either unchanged or resealed. */
record CopySegment(AttemptTools tools) {

  SegmentSealed run(AttemptContext context, TaskMessage.CopySegment task) throws FailureException {
    SnapshotId snapshot = task.snapshot().snapshotId();
    PreparedSnapshot prepared = task.prepared();
    SourceSnapshot source =
        task.snapshot()
            .source()
            .orElseThrow(
                () ->
                    new FailureException(
                        FailureCode.UNSUPPORTED, "a segment to copy has no source"));
    tools.store().requireUnfinished(snapshot);
    StageTimer timer = tools.metrics().startTimer();
    SegmentPull.Wanted wanted = wanted(context, task, source);
    timer.lap(StageTimer.Stage.SOURCE);
    EncryptionContext keyContext =
        new EncryptionContext(tools.region(), snapshot, prepared.sealId());
    try (DataKey targetKey = tools.kms().unwrap(prepared.wrappedKey(), keyContext);
        AttemptFile file = tools.store().create(snapshot, task.segment(), context.attempt())) {
      timer.lap(StageTimer.Stage.KEY_SERVICE);
      Sealed target = new Sealed(targetKey, contextOf(task, prepared));
      Copied copied = inTurn(context, task, wanted, target, file, timer);
      context.check();
      file.complete();
      timer.lap(StageTimer.Stage.SYNC);
      tools.metrics().bytes("zero").increment((double) zeroBytes(wanted, copied.receipt()));
      return new SegmentSealed(
          context.head(),
          context.attempt(),
          context.agentId(),
          snapshot,
          copied.receipt(),
          copied.receivedBytes(),
          Optional.of(timer.times()));
    }
  }

  /** Finds the segment's file in the source's manifest. */
  private SegmentPull.Wanted wanted(
      AttemptContext context, TaskMessage.CopySegment task, SourceSnapshot source)
      throws FailureException {
    String ticket = context.usable(task.pullTicket());
    SegmentReceipt receipt =
        tools
            .sourceManifests()
            .get(source, task.sourceDigest(), ticket, context.trace(), context)
            .segment(task.segment())
            .orElseThrow(
                () ->
                    new FailureException(
                        FailureCode.SOURCE_CORRUPT,
                        "segment %d of snapshot %s holds no data"
                            .formatted(task.segment(), source.snapshotId())));
    return new SegmentPull.Wanted(source, task.snapshot().geometry(), receipt, ticket);
  }

  // An attempt needs a copy slot to move bytes and to borrow buffers. It syncs the file after that,
  // so another attempt can use the processor meanwhile.
  private Copied inTurn(
      AttemptContext context,
      TaskMessage.CopySegment task,
      SegmentPull.Wanted wanted,
      Sealed target,
      AttemptFile file,
      StageTimer timer)
      throws FailureException {
    RegionId region = wanted.source().region();
    LinkConnections link = tools.links().connections(region);
    // On a long link, attempts mostly wait. The next one starts before this one has its last
    // blocks.
    boolean hasTurn = !link.isLong();
    if (hasTurn) {
      tools.copySlots().begin(task.head().jobId(), context);
    }
    timer.lap(StageTimer.Stage.TURN);
    try (SegmentPull pull = new SegmentPull(tools, context, wanted, timer);
        BlockBuffers.Loan buffers = tools.buffers().borrow(wanted.geometry().blockSizeBytes());
        BaseDisk base = BaseDisk.open(tools.snapshots(), task.base(), wanted.geometry())) {
      timer.lap(StageTimer.Stage.KEY_SERVICE);
      Work work = new Work(context, task.transfer(), pull, base, file, buffers, timer);
      Optional<SegmentReceipt> intact =
          task.repairsBase() && task.mode() == CopyMode.RESEALED
              ? fromBase(work, wanted.receipt(), target)
              : Optional.empty();
      if (intact.isPresent()) {
        return new Copied(intact.get(), 0);
      }
      if (base.isOpen()
          || tools.links().mayCompress(task.transfer(), region, context.rateLimiter())
          || link.isLong()) {
        pull.headFirst();
      }
      SegmentReceipt receipt =
          task.mode() == CopyMode.VERBATIM
              ? verbatim(work, region, target)
              : resealed(work, task, target);
      return new Copied(receipt, pull.receivedBytes());
    } finally {
      if (hasTurn) {
        tools.copySlots().end(task.head().jobId(), context);
      }
    }
  }

  /** The result of copying a segment, and how many bytes the source sent for it. */
  private record Copied(SegmentReceipt receipt, long receivedBytes) {}

  /** A data key and the content it seals. */
  private record Sealed(DataKey key, SealContext content) {}

  private static SealContext contextOf(TaskMessage.CopySegment task, PreparedSnapshot prepared) {
    return new SealContext(prepared.sealId(), task.snapshot().geometry());
  }

  // The target uses the source's data key, wrapped for the target region. Each block is still
  // opened, and its plain bytes are dropped: checksums alone would let an attacker on the network
  // create a copy that can never be opened.
  private SegmentReceipt verbatim(Work work, RegionId region, Sealed target)
      throws FailureException {
    PulledHead pulled = work.pull().head();
    SegmentHead head = pulled.head();
    try (SegmentOpener opener = new SegmentOpener(target.key(), target.content(), head);
        BlockTransfer transfer =
            new BlockTransfer(
                tools,
                work,
                new SourceSegment(region, target.key(), head, opener),
                (block, ciphertext) -> work.write(ciphertext, head.offset(block)))) {
      work.timer().lap(StageTimer.Stage.OPEN);
      transfer.run();
    }
    work.write(ByteBuffer.wrap(pulled.bytes()), 0);
    SegmentReceipt receipt = head.receipt(work.context().attempt());
    tools.metrics().bytes("verbatim").increment((double) receipt.plainBytes());
    return receipt;
  }

  private SegmentReceipt resealed(Work work, TaskMessage.CopySegment task, Sealed target)
      throws FailureException {
    SourceSnapshot source = task.snapshot().source().orElseThrow();
    SealContext sourceContent = new SealContext(source.sealId(), task.snapshot().geometry());
    BlockBuffers.Loan buffers = work.buffers();
    SegmentHead head = work.pull().head().head();
    // A new salt per attempt: two attempts at one segment never use the same nonce under the same
    // key.
    byte[] salt = tools.salt();
    try (KeyCache.Lease lease =
            tools
                .grants()
                .lease(
                    source,
                    work.context().usable(task.grantTicket().orElseThrow()),
                    work.context().trace(),
                    work.context());
        SegmentOpener opener = new SegmentOpener(lease.dataKey(), sourceContent, head);
        SegmentSealer sealer =
            new SegmentSealer(target.key(), target.content(), head.segment(), salt);
        BlockTransfer transfer =
            new BlockTransfer(
                tools,
                work,
                new SourceSegment(source.region(), lease.dataKey(), head, opener),
                (block, ciphertext) -> {
                  int length = head.storedLength(block);
                  sealer.seal(block, buffers.plain(), 0, length, buffers.cipher(), 0);
                  work.timer().lap(StageTimer.Stage.SEAL);
                  // Both files store the same blocks at the same positions.
                  work.write(ByteBuffer.wrap(buffers.cipher(), 0, length), head.offset(block));
                })) {
      work.timer().lap(StageTimer.Stage.KEY_SERVICE);
      transfer.run();
      work.write(ByteBuffer.wrap(sealer.finishHead()), 0);
      SegmentReceipt receipt = sealer.receipt(work.context().attempt());
      tools.metrics().bytes("resealed").increment((double) receipt.plainBytes());
      return receipt;
    }
  }

  /**
   * Reseals the base's segment, so that a repair transfers nothing for it. Empty if a block does
   * not open. The file is then written again, with another salt.
   */
  private Optional<SegmentReceipt> fromBase(Work work, SegmentReceipt wanted, Sealed target)
      throws FailureException {
    BlockBuffers.Loan buffers = work.buffers();
    int segment = wanted.segment();
    long done = 0;
    try (SegmentSealer sealer =
        new SegmentSealer(target.key(), target.content(), segment, tools.salt())) {
      for (int block = 0; block < target.content().geometry().blocksIn(segment); block++) {
        work.context().check();
        int length = work.base().copyBlock(segment, block, buffers.plain());
        if (length > 0) {
          long offset = sealer.nextOffset();
          sealer.seal(block, buffers.plain(), 0, length, buffers.cipher(), 0);
          work.write(ByteBuffer.wrap(buffers.cipher(), 0, length), offset);
          done += length;
          if (done > wanted.plainBytes()) {
            throw new FailureException(
                FailureCode.SOURCE_CORRUPT,
                "segment %d of the source has less data than the damaged snapshot"
                    .formatted(segment));
          }
        }
      }
      if (done < wanted.plainBytes()) {
        return Optional.empty();
      }
      work.write(ByteBuffer.wrap(sealer.finishHead()), 0);
      work.context().done(done);
      tools.metrics().bytes("resealed").increment((double) done);
      return Optional.of(sealer.receipt(work.context().attempt()));
    }
  }

  private static long zeroBytes(SegmentPull.Wanted wanted, SegmentReceipt receipt) {
    return wanted.geometry().segmentLength(receipt.segment()) - receipt.plainBytes();
  }
}
