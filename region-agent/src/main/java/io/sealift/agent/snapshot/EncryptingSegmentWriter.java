package io.sealift.agent.snapshot;

import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.PartialSegmentHead;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.blocks.disk.BlockCompression;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.model.AttemptId;
import io.sealift.protocol.message.SegmentReceipt;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Compresses and seals the blocks of one segment into an attempt's file, under a new salt. So two
 * attempts never use the same nonce under the same key. Used by one thread at a time.
 *
 * <p>Frames are stored in order and without gaps, but blocks arrive in any order, and the position
 * of a frame depends on the lengths of all frames before it. So an out-of-order frame is first
 * written at the offset that it would have without compression. It moves forward when those before
 * it have arrived.
 *
 * <p>Each frame gets a {@linkplain PartialSegmentHead recovery record}, so that {@link
 * ResumableBlocks} can read the file after an interruption.
 */
public final class EncryptingSegmentWriter implements SegmentWriter, AutoCloseable {
  /**
   * The interval between syncs of the file, which bounds the data lost in a power cut. On a fast
   * link, a segment is complete before the interval has passed.
   */
  private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final BlockHashes hashes;
  private final AtomicLong received;
  private final int[] numbers;
  private final SegmentEncryptor sealer;
  private final WritableSegmentFile file;
  private final StageTimer timer;
  private final boolean compresses;
  private final int headLength;
  private final byte[] cipher;
  private byte[] compressed = {};

  /** The length of the frame of each block in {@link #numbers}, or 0 until it arrives. */
  private final int[] lengths;

  // The number of blocks already at their final file positions, and the offset where they end.
  private int placed;
  private long end;

  private boolean isStarted;
  private long flushedAtNanos;

  EncryptingSegmentWriter(
      BlockHashes hashes,
      boolean compresses,
      SegmentEncryptor sealer,
      WritableSegmentFile file,
      StageTimer timer,
      AtomicLong received) {
    this.received = received;
    BlockSet blocks = hashes.blocks();
    this.hashes = hashes;
    this.numbers = blocks.numbers();
    this.compresses = compresses;
    this.sealer = sealer;
    this.file = file;
    this.timer = timer;
    this.flushedAtNanos = timer.time().nanoTime();
    this.headLength = SegmentEncryptor.headLength(blocks.geometry(), blocks.segment());
    this.cipher = new byte[blocks.geometry().blockSizeBytes()];
    this.lengths = new int[numbers.length];
    this.end = headLength;
  }

  /** Returns the numbers and hashes of the blocks that this writer expects. */
  public BlockHashes hashes() {
    return hashes;
  }

  @Override
  public void write(VerifiedBlockBuffer block) throws StoreException {
    timer.lap(StageTimer.Stage.COMPARE);
    int length = seal(block);
    timer.lap(StageTimer.Stage.SEAL);
    int index = Arrays.binarySearch(numbers, block.number());
    lengths[index] = length;
    file.write(ByteBuffer.wrap(cipher, 0, length), index == placed ? end : waitingPlace(index));
    note(block.number());
    if (index == placed) {
      end += length;
      placed++;
      moveWaitingFrames();
    }
    timer.lap(StageTimer.Stage.WRITE);
  }

  private void note(int block) throws StoreException {
    if (!isStarted) {
      file.write(ByteBuffer.wrap(sealer.start()), 0);
      isStarted = true;
    }
    file.write(
        ByteBuffer.wrap(sealer.note(block, received.get())),
        PartialSegmentHead.notePosition(block));
    if (timer.time().nanoTime() - flushedAtNanos > FLUSH_NANOS) {
      flush();
    }
  }

  /** Syncs the blocks written so far to disk. */
  void flush() throws StoreException {
    file.flush();
    flushedAtNanos = timer.time().nanoTime();
  }

  /** Counts the bytes that have crossed the link for this segment, in all its attempts. */
  AtomicLong received() {
    return received;
  }

  /**
   * Compresses the block if that is enabled and helps, encrypts it into the buffer {@link #cipher},
   * and returns the length of the frame.
   */
  private int seal(VerifiedBlockBuffer block) {
    boolean keepsFrame = compresses && block.isCompressed();
    byte[] frame = keepsFrame ? block.frame() : block.plain();
    int length = keepsFrame ? block.frameLength() : block.length();
    if (compresses && !keepsFrame) {
      compressed =
          compressed.length == 0
              ? new byte[BlockCompression.bufferBytes(cipher.length)]
              : compressed;
      int shorter = BlockCompression.compress(frame, length, compressed);
      if (shorter < length) {
        frame = compressed;
        length = shorter;
      }
    }
    sealer.seal(block.number(), frame, length, cipher);
    return length;
  }

  private void moveWaitingFrames() throws StoreException {
    while (placed < numbers.length && lengths[placed] > 0) {
      if (waitingPlace(placed) != end) {
        file.read(ByteBuffer.wrap(cipher, 0, lengths[placed]), waitingPlace(placed));
        file.write(ByteBuffer.wrap(cipher, 0, lengths[placed]), end);
      }
      end += lengths[placed];
      placed++;
    }
  }

  private long waitingPlace(int index) {
    return waitingPlace(headLength, index, cipher.length);
  }

  /**
   * Returns the temporary file offset of a frame that has arrived out of order. {@code index} is
   * the block's index among the segment's non-zero blocks.
   */
  static long waitingPlace(int headLength, int index, int blockBytes) {
    return headLength + (long) index * blockBytes;
  }

  /**
   * Writes the file's head and padding after all blocks. The caller then completes the file.
   *
   * @throws StoreException with {@code NO_SPACE} if the disk is full
   */
  public SegmentReceipt finish(AttemptId attempt) throws StoreException {
    SegmentEncryptor.HeadAndPadding ends = sealer.finish(attempt);
    file.write(ByteBuffer.wrap(ends.padding()), end);
    file.truncate(ends.receipt().storedBytes());
    file.write(ByteBuffer.wrap(ends.head()), 0);
    timer.lap(StageTimer.Stage.WRITE);
    return ends.receipt();
  }

  @Override
  public void close() {
    Arrays.fill(compressed, (byte) 0);
    sealer.close();
  }
}
