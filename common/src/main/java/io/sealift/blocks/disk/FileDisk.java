package io.sealift.blocks.disk;

import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * A raw disk in a file. Holes of a sparse file are never read. To find blocks of zeros cheaply, it
 * probes the first 4 KiB of a block, and reads the rest only if those are zeros. If the disk is
 * larger than its file, the rest is zeros. Thread-safe if the file is.
 */
public record FileDisk(FileDisk.SparseFile file, SnapshotGeometry geometry) implements Disk {
  private static final int PROBE_BYTES = 4 << 10;

  /**
   * Read-only random access to a file or a similar byte source, which can report its holes
   * (unallocated ranges of zeros). Positions and lengths are in bytes.
   */
  public interface SparseFile {
    long sizeBytes();

    /**
     * Reads exactly {@code length} bytes from the file offset {@code position} into the array,
     * starting at {@code offset}.
     *
     * @throws FailureException with {@code FILE_REFUSED} if a local file cannot be read, or has
     *     become too short
     */
    void read(long position, byte[] target, int offset, int length) throws FailureException;

    /**
     * Returns the first offset at or after {@code position} that is not in a hole of the sparse
     * file.
     */
    default long nextData(long position) {
      return position;
    }

    /**
     * Returns the offset at which the next hole starts, given an offset that holds data. An
     * implementation may return a larger offset, so that the hole is read like data.
     */
    default long endOfData(long position) {
      return Long.MAX_VALUE;
    }
  }

  @Override
  public long maxDataBytes() {
    return IntStream.range(0, geometry.segmentCount())
        .mapToLong(segment -> writtenBlocks(segment).bytes())
        .sum();
  }

  /** Returns the blocks of the segment that are not in a hole of the file. Reads no data. */
  public BlockSet writtenBlocks(int segment) {
    BitSet blocks = new BitSet();
    long start = geometry.segmentOffset(segment);
    long end = Math.min(file.sizeBytes(), start + geometry.segmentLength(segment));
    long dataStart = start < end ? file.nextData(start) : end;
    while (dataStart < end) {
      long holeStart = Math.min(end, file.endOfData(dataStart));
      int first = (int) ((dataStart - start) / geometry.blockSizeBytes());
      int last = (int) ((holeStart - 1 - start) / geometry.blockSizeBytes());
      blocks.set(first, last + 1);
      dataStart = holeStart < end ? file.nextData(holeStart) : end;
    }
    return new BlockSet(geometry, segment, blocks);
  }

  @Override
  public BlockSet dataBlocks(int segment) throws FailureException {
    BlockSet written = writtenBlocks(segment);
    BitSet zeros = new BitSet();
    byte[] buffer = new byte[written.isEmpty() ? 0 : geometry.blockSizeBytes()];
    for (int block : written.numbers()) {
      long position = geometry.blockOffset(segment, block);
      int length = written.length(block);
      int probeBytes = Math.min(PROBE_BYTES, length);
      zeros.set(
          block,
          isZero(position, probeBytes, buffer)
              && isZero(position + probeBytes, length - probeBytes, buffer));
    }
    return written.without(zeros);
  }

  private boolean isZero(long position, int length, byte[] buffer) throws FailureException {
    readPadded(position, buffer, length);
    return Disk.isZero(buffer, length);
  }

  @Override
  public int read(int segment, int block, byte[] target) throws FailureException {
    int length = geometry.blockLength(segment, block);
    readPadded(geometry.blockOffset(segment, block), target, length);
    return length;
  }

  private void readPadded(long position, byte[] target, int length) throws FailureException {
    int availableBytes = (int) Math.max(0, Math.min(length, file.sizeBytes() - position));
    file.read(position, target, 0, availableBytes);
    Arrays.fill(target, availableBytes, length, (byte) 0);
  }

  /** Does not close the file, because the caller owns it. */
  @Override
  public void close() {}
}
