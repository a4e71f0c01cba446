package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.LocalBlockSource;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.patch.PatchApplier;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.Time;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects all blocks of one segment, for a copy, an import or an export. The caller tries these
 * methods in order, cheapest first:
 *
 * <ol>
 *   <li>{@link #reuseLocalBlocks}: blocks of an interrupted attempt, and equal blocks of the older
 *       version.
 *   <li>{@link #apply}: the windows of a patch.
 *   <li>{@link #fetch}: whole blocks.
 * </ol>
 *
 * <p>Each block is checked against its hash before it is written. A reused or patched block that
 * does not match stays missing. If a whole block does not match, the transfer fails with {@code
 * DIGEST_MISMATCH}.
 *
 * <p>Several threads may get different blocks at once, each from its own source. They use the
 * buffer, the older version and the writer one after the other.
 */
public final class SegmentReceiver {
  private static final Logger LOGGER = LoggerFactory.getLogger(SegmentReceiver.class);

  /**
   * The number of slow measurements needed before a link counts as slow. One is not enough, because
   * a busy CPU can delay a block.
   */
  private static final int REQUIRED_SLOW_SAMPLES = 2;

  private final Time time;
  private final BlockHashes hashes;
  private final BlockSet blocks;
  private final SegmentWriter writer;
  private final VerifiedBlockBuffer buffer;
  private final StopSignal stop;

  /** Guards the buffer and the writer. It is no monitor, because its holder waits for the store. */
  private final Lock lock = new ReentrantLock();

  /**
   * The blocks written so far. The set has a separate lock, so that a thread that applies a patch
   * window does not block other threads from picking their next blocks.
   */
  private final BitSet writtenBlocks = new BitSet();

  /**
   * Prepares to receive the blocks with these hashes.
   *
   * @param buffer the caller must wipe it afterwards
   */
  public SegmentReceiver(
      Time time,
      BlockHashes hashes,
      SegmentWriter writer,
      VerifiedBlockBuffer buffer,
      StopSignal stop) {
    this.time = time;
    this.hashes = hashes;
    this.blocks = hashes.blocks();
    this.writer = writer;
    this.buffer = buffer;
    this.stop = stop;
  }

  /** The blocks that are not written yet. */
  public BlockSet missing() {
    synchronized (writtenBlocks) {
      return blocks.without(writtenBlocks);
    }
  }

  /** Leaves out blocks that the writer has without receiving them. */
  public void skip(BlockSet present) {
    synchronized (writtenBlocks) {
      writtenBlocks.or(present.toBitSet());
    }
  }

  /**
   * Writes those missing blocks that are available locally and match their hashes.
   *
   * @throws FailureException if the writer fails, the work is stopped, or the store or key service
   *     has an outage; a block that does not match is no failure
   */
  public void reuseLocalBlocks(LocalBlockSource localSource) throws FailureException {

    lock();
    try {
      for (int block : localSource.candidates(hashes).and(missing().toBitSet()).numbers()) {
        stop.check();
        // Check the block itself, instead of trusting its stored hash. Another region could have
        // forged both, if it has the older version's data key and can write to its bucket.
        if (buffer.tryLoad(
            hashes,
            block,
            frameBuffer -> localSource.readFrame(blocks.segment(), block, frameBuffer))) {
          writeBufferedBlock();
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether the missing blocks should come as a patch.
   *
   * @param sendMode the send mode chosen so far. If it is {@code UNKNOWN}, some blocks are fetched
   *     to measure the link
   * @throws FailureException as {@link SegmentSource#fetch} does, while the link is measured
   */
  public boolean wantsPatch(
      SegmentSource source, LinkSpeedEstimator linkSpeed, LinkSpeedEstimator.SendMode sendMode)
      throws FailureException {
    boolean isSlow = sendMode != LinkSpeedEstimator.SendMode.UNCHANGED;
    if (sendMode == LinkSpeedEstimator.SendMode.UNKNOWN) {
      for (int i = 0; i < REQUIRED_SLOW_SAMPLES && isSlow; i++) {
        Optional<LinkSpeedEstimator.Sample> sample = measure(source);
        if (sample.isEmpty()) {
          return false;
        }
        isSlow = sample.get().isSlow();
      }
      linkSpeed.recordMeasurement(isSlow);
    }
    return isSlow && !missing().isEmpty();
  }

  /**
   * Measures the link's speed by fetching missing blocks. Continues until about one block size has
   * been transferred, because a highly compressed block is too small to time, or until the link is
   * clearly slow. Empty if too few blocks are missing for a measurement.
   */
  private Optional<LinkSpeedEstimator.Sample> measure(SegmentSource source)
      throws FailureException {
    long blockBytes = blocks.geometry().blockSizeBytes();
    LinkSpeedEstimator.Sample sample = LinkSpeedEstimator.Sample.NONE;
    for (long bytes = blockBytes; !missing().isEmpty(); bytes *= 2) {
      sample = sample.plus(source.fetch(missing().first(bytes), this::accept));
      if (sample.bytes() >= blockBytes * 3 / 4
          || new LinkSpeedEstimator.Sample(blockBytes, sample.nanos()).isSlow()) {
        return Optional.of(sample);
      }
    }
    return Optional.empty();
  }

  /**
   * Applies a patch window, and writes the resulting blocks that are still missing and match their
   * hashes. Returns whether none of its blocks is missing now.
   *
   * @throws FailureException if the writer fails, the work is stopped, or the store or key service
   *     has an outage; a block that does not match is no failure
   */
  public boolean apply(PatchWindow window, PatchApplier applier, PatchBuffers.Lender lender)
      throws FailureException {
    lock();
    try {
      lender.lend(buffers -> {
        try {
          writeMatching(window.blocks(), applier.apply(window, buffers));
        } catch (MessageFormatException e) {
          LOGGER
              .atWarn()
              .addKeyValue("reason", e.getMessage())
              .log("a patch window is refused, fetching its blocks whole");
        }
      });
      return missing().and(window.blocks().toBitSet()).isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private void writeMatching(BlockSet windowBlocks, byte[] patchedBytes) throws FailureException {
    BlockSet missingBlocks = missing();
    int start = 0;
    for (int block : windowBlocks.numbers()) {
      stop.check();
      ByteBuffer blockBytes = ByteBuffer.wrap(patchedBytes, start, windowBlocks.length(block));
      start += blockBytes.remaining();
      if (!missingBlocks.contains(block)) {
        continue;
      }
      if (buffer.tryLoad(
          hashes, block, frameBuffer -> ByteBuffer.wrap(frameBuffer).put(blockBytes).position())) {
        writeBufferedBlock();
      } else {
        LOGGER
            .atInfo()
            .addKeyValue("blockIndex", block)
            .log("a block does not match its hash, fetching it unchanged");
      }
    }
  }

  /**
   * Fetches and writes whole blocks. No other thread may fetch the same blocks.
   *
   * @throws FailureException with {@code DIGEST_MISMATCH} if a block does not match its hash, or
   *     with the code of the source's or writer's failure
   */
  public void fetch(BlockSet requestedBlocks, SegmentSource source) throws FailureException {
    if (!requestedBlocks.isEmpty()) {
      var _ = source.fetch(requestedBlocks, this::accept);
    }
  }

  private void accept(int block, VerifiedBlockBuffer.FrameReader frame) throws FailureException {
    lock();
    try {
      buffer.load(hashes, block, frame);
      writeBufferedBlock();
    } finally {
      lock.unlock();
    }
  }

  private void writeBufferedBlock() throws FailureException {
    writer.write(buffer);
    synchronized (writtenBlocks) {
      writtenBlocks.set(buffer.number());
    }
  }

  private void lock() throws FailureException {
    if (!lock.tryLock()) {
      // A check of the stop signal is a sign of life, and would hide a holder that hangs.
      InterruptibleWaits.lock(time, lock, StopSignal.NONE);
    }
  }
}
