package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.BaseDisk;
import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.StopPolicy;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentSealer;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.KeyWork;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.snapshot.PackedBlock;
import io.sealift.agent.store.AttemptFile;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.transfer.BodyReader;
import io.sealift.agent.transfer.RateLimiter;
import io.sealift.agent.transfer.RefusedException;
import io.sealift.agent.transfer.TicketGate;
import io.sealift.cipher.TransferCipher;
import io.sealift.copy.AttemptId;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.copy.TraceParent;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.ReportMessage.SegmentSealed;
import io.sealift.protocol.SegmentFileName;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.SegmentTransfer;
import io.sealift.protocol.UploadDigest;
import io.sealift.ticket.TransferTicket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Seals the blocks that a user uploads, one segment per request. Reports the segment before it
 * responds.
 */
record UploadHandler(
    AttemptTools tools, AttemptContext.Dependencies dependencies, UploadedSegment uploaded) {

  /** At most one file is complete. The others are still being written, or were cut off. */
  private static final int MAX_FILES_OF_SEGMENT = 3;

  /** An upload that has started. The cipher opens the messages of its body. */
  record Upload(
      TransferTicket.Upload ticket,
      AnnouncedTransfers.Announced announced,
      int segment,
      BodyReader body,
      TransferCipher cipher) {
    SnapshotGeometry geometry() {
      return ticket.geometry();
    }

    TraceParent trace() {
      return announced.trace();
    }

    StopSignal standing() {
      return announced.standing();
    }

    /** Reads the next message of the body into {@code plain}. */
    void read(byte[] sealed, int length, byte[] plain, StopSignal stop)
        throws RefusedException, FailureException, InterruptedException {
      body.readFully(sealed, length + TransferCipher.OVERHEAD, stop);
      if (!cipher.open(sealed, length, plain)) {
        throw new RefusedException(
            401, "segment %d was altered on its way; send it again".formatted(segment));
      }
    }

    /**
     * Reads the next block into the buffers' plain bytes. Takes pages from the older version if the
     * client says so. Returns the number of bytes that the client sent.
     */
    int readBlock(
        int block, BlockBuffers.Loan buffers, BaseDisk base, RateLimiter limiter, StopSignal stop)
        throws RefusedException, FailureException, InterruptedException {
      int length = geometry().blockLength(segment, block);
      int sent = length;
      if (announced.packed()) {
        byte[] size = new byte[Integer.BYTES];
        body.readFully(size, size.length, stop);
        sent = ByteBuffer.wrap(size).getInt();
      }
      if (sent < 0 || sent > length) {
        throw new RefusedException(400, "a block has a wrong length");
      }
      limiter.acquire(sent, stop);
      if (sent == length) {
        read(buffers.cipher(), length, buffers.plain(), stop);
        return sent;
      }
      byte[] message = new byte[sent];
      read(buffers.cipher(), sent, message, stop);
      PackedBlock packed =
          PackedBlock.unpack(message, buffers.plain(), length)
              .orElseThrow(() -> new RefusedException(400, "a block is malformed"));
      base.copyPages(packed.places(), buffers.plain(), stop);
      ByteBuffer tag = ByteBuffer.allocate(TransferCipher.OVERHEAD);
      cipher.fingerprint(block, buffers.plain(), length, buffers.cipher(), tag);
      if (!Arrays.equals(tag.array(), packed.tag())) {
        throw new RefusedException(
            SegmentTransfer.WRONG_PAGES,
            "a page of the older version is gone or differs; send all pages");
      }
      return sent;
    }

    /** Reads the first message, which names the blocks that follow. */
    BitSet blocks(StopSignal stop) throws RefusedException, FailureException, InterruptedException {
      int count = geometry().blocksIn(segment);
      byte[] text = new byte[BlockBitmap.textLength(count)];
      read(new byte[text.length + TransferCipher.OVERHEAD], text.length, text, stop);
      return TicketGate.blocks(new String(text, StandardCharsets.US_ASCII), count);
    }
  }

  SegmentReceipt handle(Upload upload)
      throws RefusedException, FailureException, ReportFailedException, InterruptedException {
    if (upload.segment() >= upload.geometry().segmentCount()) {
      throw new RefusedException(404, "no such segment");
    }
    TransferTicket.Upload ticket = upload.ticket();
    AttemptId attempt = new AttemptId(AttemptId.PREFIX + tools.ids().next());
    AttemptContext context =
        new AttemptContext(
            dependencies, upload.trace(), ticket.head(), attempt, StopPolicy.CANCEL_OR_PAUSE);
    StopSignal stop = stop(context, upload);
    BitSet blocks = upload.blocks(stop);
    List<SegmentFileName> others = others(ticket.snapshotId(), upload.segment());
    Optional<UploadDigest> digest =
        others.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new UploadDigest(
                    BlockBitmap.format(blocks, upload.geometry().blocksIn(upload.segment()))));
    Kms kms =
        tools.kms().on(KeyWork.of("upload", Optional.empty(), ticket.head()).in(upload.trace()));
    EncryptionContext keyContext =
        new EncryptionContext(tools.region(), ticket.snapshotId(), ticket.prepared().sealId());
    try (DataKey dataKey = kms.unwrap(ticket.prepared().wrappedKey(), keyContext);
        AttemptFile file = tools.store().create(ticket.snapshotId(), upload.segment(), attempt)) {
      Sealed sealed = seal(upload, blocks, dataKey, context, file, digest);
      stop.check();
      Optional<UploadedSegment.Stored> before = uploaded.find(ticket, upload.trace(), others);
      if (before.isEmpty()) {
        file.complete();
      } else if (!before.get().sha256().equals(digest.orElseThrow().finish())) {
        throw new RefusedException(
            409,
            "segment %d was uploaded before with other bytes; cancel the import and start it again"
                .formatted(upload.segment()));
      }
      SegmentReceipt receipt = before.map(UploadedSegment.Stored::receipt).orElse(sealed.receipt());
      context.publish(
          new SegmentSealed(
              ticket.head(),
              receipt.attempt(),
              dependencies.agentId(),
              ticket.snapshotId(),
              receipt,
              sealed.receivedBytes(),
              Optional.empty()));
      tools.metrics().segments("sealed").increment();
      tools.metrics().bytes("sealed").increment((double) receipt.plainBytes());
      tools
          .metrics()
          .bytes("zero")
          .increment(
              (double) (upload.geometry().segmentLength(upload.segment()) - receipt.plainBytes()));
      return receipt;
    } finally {
      dependencies.directives().attemptEnded(ticket.head().jobId());
    }
  }

  private static StopSignal stop(AttemptContext context, Upload upload) {
    return () -> {
      context.check();
      upload.standing().check();
    };
  }

  /**
   * Returns the files of earlier uploads of this segment. Without a limit, one ticket could fill
   * the store.
   */
  private List<SegmentFileName> others(SnapshotId snapshot, int segment)
      throws RefusedException, StoreException {
    if (tools.store().manifest(snapshot).isPresent()) {
      throw new RefusedException(409, "the image is complete and takes no more uploads");
    }
    List<SegmentFileName> files = tools.store().files(snapshot, segment);
    if (files.size() >= MAX_FILES_OF_SEGMENT) {
      throw new RefusedException(
          409,
          "segment %d has %d unfinished uploads; cancel the import and start it again"
              .formatted(segment, files.size()));
    }
    return files;
  }

  /** A complete segment, and how many bytes of its blocks were received. */
  private record Sealed(SegmentReceipt receipt, long receivedBytes) {}

  private Sealed seal(
      Upload upload,
      BitSet blocks,
      DataKey dataKey,
      AttemptContext context,
      AttemptFile file,
      Optional<UploadDigest> digest)
      throws RefusedException, FailureException, InterruptedException {
    SealContext content = new SealContext(upload.ticket().prepared().sealId(), upload.geometry());
    StopSignal stop = stop(context, upload);
    byte[] salt = tools.salt();
    long received = 0;
    try (SegmentSealer sealer = new SegmentSealer(dataKey, content, upload.segment(), salt);
        BaseDisk base = base(upload);
        BlockBuffers.Loan buffers = tools.buffers().borrow(upload.geometry().blockSizeBytes())) {
      for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
        int length = upload.geometry().blockLength(upload.segment(), block);
        if (upload.announced().equal().get(block)) {
          if (base.copyBlock(upload.segment(), block, buffers.plain()) != length) {
            throw new RefusedException(503, "the older version is gone; send the segment again");
          }
        } else {
          int sent = upload.readBlock(block, buffers, base, context.rateLimiter(), stop);
          tools.metrics().bytes("uploaded").increment(sent);
          received += sent;
        }
        digest.ifPresent(sum -> sum.update(buffers.plain(), length));
        long offset = sealer.nextOffset();
        sealer.seal(block, buffers.plain(), 0, length, buffers.cipher(), 0);
        file.write(ByteBuffer.wrap(buffers.cipher(), 0, length), offset);
      }
      upload.body().requireEnd(stop);
      file.write(ByteBuffer.wrap(sealer.finishHead()), 0);
      return new Sealed(sealer.receipt(context.attempt()), received);
    }
  }

  /** Opens the older version that may have some of the blocks or pages. */
  private BaseDisk base(Upload upload) {
    return BaseDisk.open(
        tools.snapshots().on(KeyWork.of("upload", Optional.empty()).in(upload.trace())),
        upload.ticket().base(),
        upload.geometry());
  }
}
