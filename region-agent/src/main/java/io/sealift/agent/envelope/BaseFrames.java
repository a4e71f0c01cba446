package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.protocol.message.SegmentReceipt;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The frames of a base file that a new overlay uses, with their keys. Nothing in it opens any other
 * frame of that file. Closing wipes the keys.
 */
public final class BaseFrames implements AutoCloseable {
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  record Frame(int block, long offset, int length, byte[] tag, byte[] key) {}

  private final BlockSet blocks;
  private final SegmentReceipt.File file;
  private final List<Frame> frames;

  BaseFrames(BlockSet blocks, SegmentReceipt.File file, List<Frame> frames) {
    this.blocks = blocks;
    this.file = file;
    this.frames = frames;
  }

  public BlockSet blocks() {
    return blocks;
  }

  public SegmentReceipt.File file() {
    return file;
  }

  /** Enters the frames and the base file into an overlay's table. */
  void writeTo(byte[] table, BlockHashes hashes) {
    int blockCount = blocks.geometry().blocksIn(blocks.segment());
    ByteBuffer out = ByteBuffer.wrap(table);
    for (Frame frame : frames) {
      out.position(frame.block() * SegmentFormat.ENTRY_LENGTH)
          .putInt(frame.length())
          .put(frame.tag())
          .put(hashes.of(frame.block()));
      out.position(SegmentFormat.baseEntryOffset(blockCount, frame.block()))
          .putLong(frame.offset())
          .put(frame.key());
    }
    byte[] attempt = file.name().attempt().value().getBytes(StandardCharsets.US_ASCII);
    out.position(SegmentFormat.baseEntryOffset(blockCount, blockCount))
        .put(Arrays.copyOf(attempt, SegmentFormat.ATTEMPT_LENGTH))
        .putLong(file.bytes());
  }

  @Override
  public void close() {
    frames.forEach(frame -> Arrays.fill(frame.key(), (byte) 0));
  }
}
