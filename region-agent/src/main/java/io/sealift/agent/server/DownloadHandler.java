package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.kms.KeyWork;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.DownloadPart;
import io.sealift.agent.snapshot.OpenedSnapshot;
import io.sealift.agent.snapshot.StoredSegment;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.transfer.BrokenTransfers;
import io.sealift.agent.transfer.RefusedException;
import io.sealift.agent.transfer.WrappedBytes;
import io.sealift.cipher.TransferCipher;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.SegmentTransfer;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends the blocks of one segment to a user, sealed with the key of the transfer. Never sends a
 * block that does not open.
 */
final class DownloadHandler {
  private static final long WRITE_PATIENCE_SECONDS = 60;
  private final AttemptTools tools;

  private final BrokenTransfers broken = new BrokenTransfers();

  DownloadHandler(AttemptTools tools) {

    this.tools = tools;
  }

  void handle(HttpServerResponse response, AnnouncedTransfers.Announced transfer, int segment)
      throws RefusedException, FailureException, TimeoutException, InterruptedException {
    SnapshotId snapshot = transfer.ticket().snapshotId();
    Optional<String> reason = broken.take(snapshot, segment);
    if (reason.isPresent()) {
      throw new StoreException(FailureCode.SOURCE_CORRUPT, reason.get());
    }
    try (TransferCipher cipher = new TransferCipher(transfer.key(), transfer.equal())) {
      CommittedSnapshots snapshots =
          tools.snapshots().on(KeyWork.of("download", Optional.empty()).in(transfer.trace()));
      download(new Answer(response, transfer, cipher), snapshots, snapshot, segment);
    } catch (FailureException e) {
      tools.snapshots().readFailed(snapshot, segment, e);
      if (e.code() == FailureCode.SOURCE_CORRUPT && response.headWritten()) {
        broken.note(snapshot, segment, String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  private void download(
      Answer answer, CommittedSnapshots snapshots, SnapshotId snapshot, int segment)
      throws RefusedException, FailureException, TimeoutException, InterruptedException {
    try (OpenedSnapshot opened = snapshots.openAgain(snapshot)) {
      SegmentReceipt receipt =
          opened
              .manifest()
              .segment(segment)
              .orElseThrow(() -> new RefusedException(404, "no such segment with data"));
      try (StoredSegment stored = snapshots.segment(opened, receipt)) {
        SnapshotGeometry geometry = opened.manifest().geometry();
        Optional<SegmentTransfer.Part> wanted = answer.transfer().part();
        Optional<DownloadPart> part =
            wanted.isPresent()
                ? Optional.of(new DownloadPart(wanted.get(), snapshot, geometry, segment))
                : Optional.empty();
        send(answer, stored, geometry.blockSizeBytes(), part);
      } catch (MessageFormatException e) {
        throw new RefusedException(400, String.valueOf(e.getMessage()));
      }
    }
  }

  private void send(
      Answer answer, StoredSegment stored, int blockBytes, Optional<DownloadPart> part)
      throws RefusedException, FailureException, TimeoutException, InterruptedException {
    SegmentHead head = stored.head();
    BitSet blocks = head.dataBlocks();
    byte[] bitmap =
        BlockBitmap.format(blocks, head.blockCount()).getBytes(StandardCharsets.US_ASCII);
    blocks.andNot(answer.transfer().equal());
    HttpServerResponse response = answer.response();
    response.putHeader(HttpHeaders.CONTENT_TYPE, "application/octet-stream");
    if (part.isPresent()) {
      blocks.and(part.get().blocks());
    } else {
      long plainBytes = blocks.stream().mapToLong(head::storedLength).sum();
      long overhead = (blocks.cardinality() + 1L) * TransferCipher.OVERHEAD;
      response.putHeader(
          HttpHeaders.CONTENT_LENGTH, Long.toString(bitmap.length + plainBytes + overhead));
    }
    Future<Void> previous = Future.succeededFuture();
    // Each message is sent after the next block was opened. So if the first block does not open,
    // the answer is a refusal. Two buffers take turns: one is filled while the other one is sent.
    ByteBuffer next = messageBuffer(Math.max(blockBytes, bitmap.length));
    ByteBuffer sending = messageBuffer(blockBytes);
    answer.seal(bitmap, bitmap.length, next);
    try (BlockBuffers.Loan buffers = tools.buffers().borrow(blockBytes)) {
      for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
        int length = stored.openBlock(block, buffers.cipher(), buffers.plain());
        if (part.isPresent()) {
          length =
              part.get().replace(block, buffers.plain(), length, answer.cipher(), buffers.cipher());
          // The length precedes its message.
          next.putInt(length);
          if (!response.headWritten()) {
            response.setChunked(true);
          }
        }
        answer.await(previous);
        previous = response.write(WrappedBytes.written(next));
        ByteBuffer free = sending;
        sending = next;
        next = free;
        answer.seal(buffers.plain(), length, next);
        tools.metrics().bytes("downloaded").increment(length);
      }
    }
    answer.await(previous);
    answer.await(response.end(WrappedBytes.written(next)));
  }

  /** Not from a pool, because the server may still read the buffer after a download has failed. */
  private static ByteBuffer messageBuffer(int plainBytes) {
    return ByteBuffer.allocate(plainBytes + TransferCipher.OVERHEAD + Integer.BYTES);
  }

  /** A response to a client that may read slowly, or may lose its permission meanwhile. */
  private record Answer(
      HttpServerResponse response, AnnouncedTransfers.Announced transfer, TransferCipher cipher) {
    /** Replaces the content of {@code message} by the next message. */
    @SuppressWarnings("ByteBufferBackingArray") // The buffer has its own array.
    void seal(byte[] plain, int length, ByteBuffer message) {
      cipher.seal(plain, length, message.array());
      message.position(length + TransferCipher.OVERHEAD);
    }

    void await(Future<Void> written)
        throws RefusedException, FailureException, TimeoutException, InterruptedException {
      CompletableFuture<Void> end = written.toCompletionStage().toCompletableFuture();
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WRITE_PATIENCE_SECONDS);
      while (true) {
        transfer.standing().check();
        try {
          end.get(StopSignal.CHECK_MILLIS, TimeUnit.MILLISECONDS);
          return;
        } catch (ExecutionException e) {
          // Normal: a client stops, or leaves after the last byte.
          throw new RefusedException(400, "the client closed the connection");
        } catch (TimeoutException e) {
          if (System.nanoTime() - deadline > 0) {
            throw e;
          }
        }
      }
    }
  }
}
