package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.DeltaBaseIndex;
import io.sealift.blocks.patch.FingerprintExchange;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.PatchEncoder;
import io.sealift.blocks.transfer.SealedChannel.Kind;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.InterruptibleWaits;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Creates the patch windows for the import of one disk. The first thread that needs a patch runs
 * the fingerprint exchange with the agent, while the other threads wait for the result. Safe for
 * use by many threads.
 */
public final class UploadPatchSender implements AutoCloseable {
  private final FingerprintExchange exchange;
  private final FingerprintExchange.NewerHashes hashes;
  private final PatchBufferPool pool;
  private final long maxIndexBytes;

  /** Guards the fingerprint exchange, and the index that is built from its result. */
  private final ReentrantLock lock = new ReentrantLock();

  private Optional<DeltaBaseIndex> baseIndex = Optional.empty();

  /**
   * Creates a sender for one upload.
   *
   * @param maxIndexBytes the memory limit for the index that finds matching data in the receiver's
   *     older version
   */
  public UploadPatchSender(
      FingerprintExchange exchange,
      FingerprintExchange.NewerHashes hashes,
      PatchBufferPool pool,
      long maxIndexBytes) {
    this.exchange = exchange;
    this.hashes = hashes;
    this.pool = pool;
    this.maxIndexBytes = maxIndexBytes;
  }

  /**
   * Sends the patch windows for these blocks, and then an empty message that marks the end of the
   * patch.
   */
  void send(Disk disk, BlockSet blocks, SealedChannel channel, SegmentSender.Meter meter)
      throws FailureException, MessageFormatException {
    StopSignal keepAlive = channel.keepAliveSignal();
    new PatchEncoder(disk, loadBaseIndex(channel, meter), DeltaBase.none(), keepAlive)
        .encode(
            blocks,
            pool.lenderFor(keepAlive),
            window -> {
              channel.requireNoRefusal();
              channel.send(Kind.WINDOW, window.encode());
              meter.transferred(window.bytes().length);
            });
    channel.send(Kind.WINDOW, new byte[0]);
  }

  private Optional<DeltaBaseIndex> loadBaseIndex(SealedChannel channel, SegmentSender.Meter meter)
      throws FailureException, MessageFormatException {
    InterruptibleWaits.lock(channel.time, lock, channel.keepAliveSignal());
    try {
      for (var request = exchange.nextRequest();
          request.isPresent();
          request = exchange.nextRequest()) {
        channel.send(Kind.QUESTION, request.get());
        byte[] response = channel.receive(Kind.ANSWER, FingerprintExchange.MAX_RESPONSE_BYTES);
        meter.transferred(response.length);
        exchange.accept(
            response,
            segment -> {
              channel.keepAliveSignal().check();
              return hashes.of(segment);
            });
      }
      if (baseIndex.isEmpty() && exchange.table().isPresent()) {
        baseIndex =
            Optional.of(
                new DeltaBaseIndex(
                    exchange.table().get(), maxIndexBytes, channel.keepAliveSignal()));
      }
      return baseIndex;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    exchange.close();
  }
}
