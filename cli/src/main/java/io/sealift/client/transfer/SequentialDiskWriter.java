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
  private static final int ZERO_BYTES = 1 << 20;

  private final WritableByteChannel stream;
  private final ExportFileLayout layout;
  private final ByteBuffer zeros = ByteBuffer.allocateDirect(ZERO_BYTES);

  /** The segment's blocks that are not written yet, by their positions in the file. */
  private final NavigableSet<Long> awaited = new TreeSet<>();

  private long written;

  SequentialDiskWriter(WritableByteChannel stream, ExportFileLayout layout)
      throws LocalFileException {
    this.stream = stream;
    this.layout = layout;
    layout.writeHead((bytes, position) -> append(bytes));
  }

  /**
   * Announces which blocks the next segment download will deliver. Writes the zeros before the
   * first of them right away, because writing a long gap during the download would stall the
   * connection to the agent.
   */
  void expect(BlockSet blocks) throws LocalFileException {
    for (int block : blocks.numbers()) {
      awaited.add(layout.filePosition(blocks.geometry().blockOffset(blocks.segment(), block)));
    }
    awaited.headSet(written).clear();
    if (!awaited.isEmpty()) {
      fillUpTo(awaited.first());
    }
  }

  void write(ByteBuffer block, long diskPosition) throws LocalFileException {
    long position = layout.filePosition(diskPosition);
    if (!awaited.contains(position)) {
      return;
    }
    if (position != awaited.first()) {
      throw new IllegalStateException("a stream needs its blocks in order");
    }
    awaited.remove(position);
    fillUpTo(position);
    append(block);
  }

  /** Writes the zeros after the last block. */
  void finish() throws LocalFileException {
    fillUpTo(layout.sizeBytes());
  }

  private void fillUpTo(long position) throws LocalFileException {
    while (written < position) {
      append(zeros.slice(0, (int) Math.min(ZERO_BYTES, position - written)));
    }
  }

  private void append(ByteBuffer bytes) throws LocalFileException {
    try {
      while (bytes.hasRemaining()) {
        written += stream.write(bytes);
      }
    } catch (IOException e) {
      throw new LocalFileException("cannot write to standard output: " + e.getMessage(), e);
    }
  }
}
