package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.Blocks;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.patch.OlderPages;
import io.sealift.blocks.patch.OlderVersion;
import io.sealift.blocks.patch.Survey;
import io.sealift.blocks.patch.UnitMaker;
import io.sealift.blocks.patch.UnitPool;
import io.sealift.blocks.transfer.SealedChannel.Kind;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.Interrupts;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Makes the patch windows for the import of one disk. The first segment that needs them asks the agent
 * about its older version, and the others wait for that. Safe for use by many threads.
 */
public final class UploadPatch implements AutoCloseable {
  private final Survey survey;
  private final Survey.NewerHashes hashes;
  private final UnitPool pool;
  private final long indexBytes;

  /** Guards the survey and its result. */
  private final ReentrantLock lock = new ReentrantLock();

  private Optional<OlderPages> older = Optional.empty();

  /**
   * @param indexBytes the most memory for the index of the older version
   */
  public UploadPatch(Survey survey, Survey.NewerHashes hashes, UnitPool pool, long indexBytes) {
    this.survey = survey;
    this.hashes = hashes;
    this.pool = pool;
    this.indexBytes = indexBytes;
  }

  /** Sends the patch windows for these blocks, and an empty one as their end. */
  void send(Disk disk, Blocks wanted, SealedChannel channel, SegmentSender.Meter meter)
      throws FailureException, MessageFormatException {
    StopSignal working = channel.whileWorking();
    new UnitMaker(disk, older(channel, meter), OlderVersion.none(), working)
        .make(
            wanted,
            pool.to(working),
            unit -> {
              channel.requireNoRefusal();
              channel.send(Kind.UNIT, unit.encode());
              meter.crossed(unit.bytes().length);
            });
    channel.send(Kind.UNIT, new byte[0]);
  }

  private Optional<OlderPages> older(SealedChannel channel, SegmentSender.Meter meter)
      throws FailureException, MessageFormatException {
    Interrupts.lock(lock, channel.whileWorking());
    try {
      for (var next = survey.question(); next.isPresent(); next = survey.question()) {
        channel.send(Kind.QUESTION, next.get());
        byte[] answer = channel.receive(Kind.ANSWER, Survey.MAX_ANSWER_BYTES);
        meter.crossed(answer.length);
        survey.accept(
            answer,
            segment -> {
              channel.whileWorking().check();
              return hashes.of(segment);
            });
      }
      if (older.isEmpty() && survey.table().isPresent()) {
        older =
            Optional.of(new OlderPages(survey.table().get(), indexBytes, channel.whileWorking()));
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
