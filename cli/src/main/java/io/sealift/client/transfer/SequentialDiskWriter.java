package io.sealift.client.transfer;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.layout.ExportFileLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Writes an exported file to a stream, which cannot seek. Skips blocks that a retried download
 * delivers a second time. Used by one thread at a time.
 */
final class SequentialDiskWriter {
  private static final int ZERO_BUFFER_BYTES = 1 << 20;

  private final WritableByteChannel stream;
  private final ExportFileLayout layout;
  private final ByteBuffer zeros = ByteBuffer.allocateDirect(ZERO_BUFFER_BYTES);

  /** The segment's blocks that are not written yet, by their positions in the file. */
  private final NavigableSet<Long> pendingPositions = new TreeSet<>();

  private long bytesWritten;

  SequentialDiskWriter(WritableByteChannel stream, ExportFileLayout layout)
      throws LocalFileException {
    this.stream = stream;
    this.layout = layout;
    layout.writeMetadata((bytes, position) -> append(bytes));
  }

  /**
   * Announces which blocks the next segment download will deliver. Writes the zeros before the
   * first of them right away, because writing a long gap during the download would stall the
   * connection to the agent.
   */
  void expect(BlockSet blocks) throws LocalFileException {
    for (int block : blocks.numbers()) {
      pendingPositions.add(
          layout.filePosition(blocks.geometry().blockOffset(blocks.segment(), block)));
    }
    pendingPositions.headSet(bytesWritten).clear();
    if (!pendingPositions.isEmpty()) {
      writeZerosUpTo(pendingPositions.first());
    }
  }

  void write(ByteBuffer block, long diskPosition) throws LocalFileException {
    long position = layout.filePosition(diskPosition);
    if (!pendingPositions.contains(position)) {
      return;
    }
    if (position != pendingPositions.first()) {
      throw new IllegalStateException("a stream needs its blocks in order");
    }
    pendingPositions.remove(position);
    writeZerosUpTo(position);
    append(block);
  }

  /** Writes the zeros after the last block. */
  void finish() throws LocalFileException {
    writeZerosUpTo(layout.sizeBytes());
  }

  private void writeZerosUpTo(long position) throws LocalFileException {
    while (bytesWritten < position) {
      append(zeros.slice(0, (int) Math.min(ZERO_BUFFER_BYTES, position - bytesWritten)));
    }
  }

  private void append(ByteBuffer bytes) throws LocalFileException {
    try {
      while (bytes.hasRemaining()) {
        bytesWritten += stream.write(bytes);
      }
    } catch (IOException e) {
      throw new LocalFileException("cannot write to standard output: " + e.getMessage(), e);
    }
  }
}
