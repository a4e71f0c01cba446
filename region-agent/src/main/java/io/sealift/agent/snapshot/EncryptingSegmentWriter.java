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
  private static final long FLUSH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final BlockHashes hashes;
  private final AtomicLong receivedBytes;

  /** The blocks of this file. */
  private final int[] blockNumbers;

  private final SegmentEncryptor encryptor;
  private final WritableSegmentFile file;
  private final StageTimer timer;
  private final boolean compresses;
  private final int headLength;
  private final byte[] ciphertext;
  private byte[] compressed = {};

  /** The length of the frame of each block in {@link #blockNumbers}, or 0 until it arrives. */
  private final int[] frameLengths;

  // The number of blocks already at their final file positions, and the offset where they end.
  private int placedCount;
  private long placedEnd;

  private boolean isStarted;
  private long flushedAtNanos;

  EncryptingSegmentWriter(
      BlockHashes hashes,
      boolean compresses,
      SegmentEncryptor encryptor,
      WritableSegmentFile file,
      StageTimer timer,
      AtomicLong receivedBytes) {
    this.receivedBytes = receivedBytes;
    BlockSet blocks = hashes.blocks();
    this.hashes = hashes;
    this.blockNumbers = encryptor.ownBlocks().numbers();
    this.compresses = compresses;
    this.encryptor = encryptor;
    this.file = file;
    this.timer = timer;
    this.flushedAtNanos = timer.time().nanoTime();
    this.headLength = encryptor.headLength();
    this.ciphertext = new byte[blocks.geometry().blockSizeBytes()];
    this.frameLengths = new int[blockNumbers.length];
    this.placedEnd = headLength;
  }

  /** Returns the numbers and hashes of the blocks that this writer expects. */
  public BlockHashes hashes() {
    return hashes;
  }

  /** Returns the blocks that the segment has in its base file. They must not be written. */
  public BlockSet baseBlocks() {
    return hashes.blocks().without(encryptor.ownBlocks().toBitSet());
  }

  @Override
  public void write(VerifiedBlockBuffer block) throws StoreException {
    timer.lap(StageTimer.Stage.COMPARE);
    int length = seal(block);
    timer.lap(StageTimer.Stage.SEAL);
    int index = Arrays.binarySearch(blockNumbers, block.number());
    frameLengths[index] = length;
    file.write(
        ByteBuffer.wrap(ciphertext, 0, length),
        index == placedCount ? placedEnd : stagingOffset(index));
    writeRecoveryRecord(block.number());
    if (index == placedCount) {
      placedEnd += length;
      placedCount++;
      moveStagedFrames();
    }
    timer.lap(StageTimer.Stage.WRITE);
  }

  private void writeRecoveryRecord(int block) throws StoreException {
    if (!isStarted) {
      file.write(ByteBuffer.wrap(encryptor.headPrefix()), 0);
      isStarted = true;
    }
    file.write(
        ByteBuffer.wrap(encryptor.sealRecoveryRecord(block, receivedBytes.get())),
        PartialSegmentHead.recoveryRecordOffset(block));
    if (timer.time().nanoTime() - flushedAtNanos > FLUSH_INTERVAL_NANOS) {
      flush();
    }
  }

  /** Syncs the blocks written so far to disk. */
  void flush() throws StoreException {
    file.flush();
    flushedAtNanos = timer.time().nanoTime();
  }

  /** Counts the bytes that have crossed the link for this segment, in all its attempts. */
  AtomicLong receivedBytes() {
    return receivedBytes;
  }

  /**
   * Compresses the block if that is enabled and helps, encrypts it into the buffer {@link
   * #ciphertext}, and returns the length of the frame.
   */
  private int seal(VerifiedBlockBuffer block) {
    boolean keepsFrame = compresses && block.isCompressed();
    byte[] frame = keepsFrame ? block.frame() : block.plain();
    int length = keepsFrame ? block.frameLength() : block.length();
    if (compresses && !keepsFrame) {
      compressed =
          compressed.length == 0
              ? new byte[BlockCompression.bufferBytes(ciphertext.length)]
              : compressed;
      int compressedLength = BlockCompression.compress(frame, length, compressed);
      if (compressedLength < length) {
        frame = compressed;
        length = compressedLength;
      }
    }
    encryptor.seal(block.number(), frame, length, ciphertext);
    return length;
  }

  private void moveStagedFrames() throws StoreException {
    while (placedCount < blockNumbers.length && frameLengths[placedCount] > 0) {
      if (stagingOffset(placedCount) != placedEnd) {
        file.read(
            ByteBuffer.wrap(ciphertext, 0, frameLengths[placedCount]), stagingOffset(placedCount));
        file.write(ByteBuffer.wrap(ciphertext, 0, frameLengths[placedCount]), placedEnd);
      }
      placedEnd += frameLengths[placedCount];
      placedCount++;
    }
  }

  private long stagingOffset(int index) {
    return stagingOffset(headLength, hashes.blocks(), blockNumbers[index]);
  }

  /**
   * Returns the temporary file offset of a frame that has arrived out of order. It counts all of
   * the segment's non-zero blocks, because the next attempt does not know which ones a base file
   * had.
   */
  static long stagingOffset(int headLength, BlockSet blocks, int block) {
    return headLength
        + (long) blocks.toBitSet().get(0, block).cardinality() * blocks.geometry().blockSizeBytes();
  }

  /**
   * Writes the file's head and padding after all blocks. The caller then completes the file.
   *
   * @throws StoreException with {@code NO_SPACE} if the disk is full
   */
  public SegmentReceipt finish(AttemptId attempt) throws StoreException {
    SegmentEncryptor.HeadAndPadding headAndPadding = encryptor.finish(attempt);
    file.write(ByteBuffer.wrap(headAndPadding.padding()), placedEnd);
    file.truncate(headAndPadding.receipt().file().bytes());
    file.write(ByteBuffer.wrap(headAndPadding.head()), 0);
    timer.lap(StageTimer.Stage.WRITE);
    return headAndPadding.receipt();
  }

  @Override
  public void close() {
    Arrays.fill(compressed, (byte) 0);
    encryptor.close();
  }
}
