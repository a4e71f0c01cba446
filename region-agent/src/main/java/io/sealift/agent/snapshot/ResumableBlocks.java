package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.PartialSegmentHead;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentDecryptor;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.LocalBlockSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads back the blocks that an interrupted attempt wrote with a {@link EncryptingSegmentWriter},
 * so that the next attempt need not fetch them again. Confined to one thread.
 */
final class ResumableBlocks implements LocalBlockSource, AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(ResumableBlocks.class);

  private final FileChannel file;
  private final BlockSet blocks;
  private final int headLength;
  private final PartialSegmentHead head;
  private final byte[] sealed;

  /**
   * Reads the block table of an interrupted attempt's file, and fails if the attempt wrote nothing.
   * The caller must close the file.
   */
  ResumableBlocks(FileChannel file, DataKey dataKey, SealContext context, BlockSet blocks)
      throws IOException {
    this.file = file;
    this.blocks = blocks;
    byte[] start = new byte[SegmentEncryptor.headLength(blocks.geometry(), blocks.segment())];
    WritableSegmentFile.readFully(file, ByteBuffer.wrap(start), 0);
    this.headLength = SegmentDecryptor.headLength(blocks.geometry(), blocks.segment(), start);
    byte[] headBytes = new byte[headLength];
    WritableSegmentFile.readFully(file, ByteBuffer.wrap(headBytes), 0);
    this.head = new PartialSegmentHead(dataKey, context, blocks.segment(), headBytes);
    this.sealed = new byte[blocks.geometry().blockSizeBytes()];
  }

  /** The total length of the frames that the interrupted attempt has written. */
  long frameBytes() {
    return Arrays.stream(blocks.numbers()).mapToLong(head::frameLength).sum();
  }

  long receivedBytes() {
    return head.receivedBytes();
  }

  @Override
  public BlockSet candidates(BlockHashes requested) {
    BitSet recorded = new BitSet();
    for (int block : blocks.numbers()) {
      recorded.set(block, head.frameLength(block) > 0);
    }
    return requested.blocks().and(recorded);
  }

  /**
   * Looks for the frame at its final position, and then at the temporary position of a frame that
   * arrived out of order.
   */
  @Override
  public int readFrame(int segment, int block, byte[] target) {
    int[] numbers = blocks.numbers();
    int index = Arrays.binarySearch(numbers, block);
    long finalOffset =
        headLength + Arrays.stream(numbers, 0, index).mapToLong(head::frameLength).sum();
    boolean isRead =
        open(block, finalOffset, target)
            || open(
                block, EncryptingSegmentWriter.stagingOffset(headLength, blocks, block), target);
    return isRead ? head.frameLength(block) : 0;
  }

  private boolean open(int block, long position, byte[] target) {
    try {
      WritableSegmentFile.readFully(
          file, ByteBuffer.wrap(sealed, 0, head.frameLength(block)), position);
      return head.open(block, sealed, target);
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("a kept block cannot be read");
      return false;
    }
  }

  @Override
  public void close() {
    head.close();
  }
}
