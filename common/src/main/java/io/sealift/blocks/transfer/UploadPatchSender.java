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
  private final FingerprintExchange survey;
  private final FingerprintExchange.NewerHashes hashes;
  private final PatchBufferPool pool;
  private final long indexBytes;

  /** Guards the fingerprint exchange, and the index that is built from its result. */
  private final ReentrantLock lock = new ReentrantLock();

  private Optional<DeltaBaseIndex> older = Optional.empty();

  /**
   * @param indexBytes the memory limit for the index that finds matching data in the receiver's
   *     older version
   */
  public UploadPatchSender(
      FingerprintExchange survey,
      FingerprintExchange.NewerHashes hashes,
      PatchBufferPool pool,
      long indexBytes) {
    this.survey = survey;
    this.hashes = hashes;
    this.pool = pool;
    this.indexBytes = indexBytes;
  }

  /**
   * Sends the patch windows for these blocks, and then an empty message that marks the end of the
   * patch.
   */
  void send(Disk disk, BlockSet wanted, SealedChannel channel, SegmentSender.Meter meter)
      throws FailureException, MessageFormatException {
    StopSignal working = channel.whileWorking();
    new PatchEncoder(disk, older(channel, meter), DeltaBase.none(), working)
        .make(
            wanted,
            pool.lenderFor(working),
            unit -> {
              channel.requireNoRefusal();
              channel.send(Kind.UNIT, unit.encode());
              meter.transferred(unit.bytes().length);
            });
    channel.send(Kind.UNIT, new byte[0]);
  }

  private Optional<DeltaBaseIndex> older(SealedChannel channel, SegmentSender.Meter meter)
      throws FailureException, MessageFormatException {
    InterruptibleWaits.lock(channel.time, lock, channel.whileWorking());
    try {
      for (var next = survey.nextRequest(); next.isPresent(); next = survey.nextRequest()) {
        channel.send(Kind.QUESTION, next.get());
        byte[] answer = channel.receive(Kind.ANSWER, FingerprintExchange.MAX_ANSWER_BYTES);
        meter.transferred(answer.length);
        survey.accept(
            answer,
            segment -> {
              channel.whileWorking().check();
              return hashes.of(segment);
            });
      }
      if (older.isEmpty() && survey.table().isPresent()) {
        older =
            Optional.of(
                new DeltaBaseIndex(survey.table().get(), indexBytes, channel.whileWorking()));
      }
      return older;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    survey.close();
  }
}
