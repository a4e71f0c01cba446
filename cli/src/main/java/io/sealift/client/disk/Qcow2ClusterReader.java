package io.sealift.client.disk;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/**
 * A best-effort reader of a qcow2 file's virtual disk. It returns only uncompressed clusters;
 * compressed, damaged or backing-file data reads as zeros. So the caller must verify each block's
 * hash. Opens no other file. Thread-safe if the underlying file is.
 */
public final class Qcow2ClusterReader implements FileDisk.SparseFile {
  private static final int HEADER_BYTES = 48;
  private static final int MIN_CLUSTER_BITS = 9;
  private static final int MAX_CLUSTER_BITS = 21;
  private static final long OFFSET_MASK = 0x00ff_ffff_ffff_fe00L;
  private static final long COMPRESSED_OR_ZERO = (1L << 62) | 1;

  // These limits cap memory use at about 50 MiB. Clusters beyond them are ignored.
  private static final int MAX_TABLES = 1 << 20;
  private static final int MAX_RUNS = 1 << 20;

  private final FileDisk.SparseFile file;
  private final long sizeBytes;
  private final List<Extent> runs = new ArrayList<>();

  /**
   * A range of the virtual disk that is contiguous in the file. Its file offset is {@code start +
   * shift}.
   */
  private record Extent(long start, long end, long shift) {}

  private Qcow2ClusterReader(FileDisk.SparseFile file, long sizeBytes) {
    this.file = file;
    this.sizeBytes = sizeBytes;
  }

  /**
   * Returns a view of the virtual disk inside a qcow2 file, or {@code file} itself if it is not
   * qcow2.
   *
   * @throws FailureException with {@code FILE_REFUSED} if the file cannot be read
   */
  public static FileDisk.SparseFile of(FileDisk.SparseFile file) throws FailureException {
    ByteBuffer header = range(file, 0, HEADER_BYTES);
    if (!header.hasRemaining() || header.getInt(0) != Qcow2Layout.MAGIC) {
      return file;
    }
    int clusterBits = header.getInt(20);
    long sizeBytes = Math.min(header.getLong(24), SnapshotGeometry.MAX_SIZE_BYTES);
    if (clusterBits < MIN_CLUSTER_BITS || clusterBits > MAX_CLUSTER_BITS || sizeBytes < 1) {
      return file;
    }
    int tables = (int) Math.min(MAX_TABLES, Integer.toUnsignedLong(header.getInt(36)));
    Qcow2ClusterReader clusters = new Qcow2ClusterReader(file, sizeBytes);
    clusters.addTables(range(file, header.getLong(40), tables * Long.BYTES), 1 << clusterBits);
    return clusters;
  }

  /** Reads a byte range, or returns an empty buffer if the range is not within the file. */
  private static ByteBuffer range(FileDisk.SparseFile file, long position, int length)
      throws FailureException {
    if (position < 0 || position > file.sizeBytes() - length) {
      return ByteBuffer.allocate(0);
    }
    byte[] bytes = new byte[length];
    file.read(position, bytes, 0, length);
    return ByteBuffer.wrap(bytes);
  }

  private void addTables(ByteBuffer l1, int clusterBytes) throws FailureException {
    // Bound the work by the file's size, because damaged tables may reference a cluster many times.
    long clustersLeft = file.sizeBytes() / clusterBytes;
    long tableBytes = (long) clusterBytes / Long.BYTES * clusterBytes;
    for (long start = 0; l1.hasRemaining() && clustersLeft > 0; start += tableBytes) {
      long table = l1.getLong() & OFFSET_MASK;
      if (table != 0) {
        clustersLeft -= 1 + addClusters(range(file, table, clusterBytes), start, clusterBytes);
      }
    }
  }

  /**
   * Adds the uncompressed clusters of one L2 table to the map of extents, and returns how many it
   * added.
   *
   * @param start the offset on the virtual disk of the table's first entry
   */
  private long addClusters(ByteBuffer l2, long start, int clusterBytes) {
    long added = 0;
    for (long at = start; l2.hasRemaining() && runs.size() < MAX_RUNS; at += clusterBytes) {
      long entry = l2.getLong();
      long offset = entry & OFFSET_MASK;
      if ((entry & COMPRESSED_OR_ZERO) == 0 && offset != 0 && offset < file.sizeBytes()) {
        add(new Extent(at, at + Math.min(clusterBytes, file.sizeBytes() - offset), offset - at));
        added++;
      }
    }
    return added;
  }

  private void add(Extent run) {
    int last = runs.size() - 1;
    if (last >= 0 && runs.get(last).end() == run.start() && runs.get(last).shift() == run.shift()) {
      runs.set(last, new Extent(runs.get(last).start(), run.end(), run.shift()));
    } else {
      runs.add(run);
    }
  }

  /** Returns the first extent that ends after this disk offset, or an empty sentinel extent. */
  private Extent runFrom(long position) {
    int found =
        Collections.binarySearch(
            runs, new Extent(0, position + 1, 0), Comparator.comparingLong(Extent::end));
    int index = found >= 0 ? found : -found - 1;
    return index < runs.size() ? runs.get(index) : new Extent(Long.MAX_VALUE, Long.MAX_VALUE, 0);
  }

  /** Returns the file offset of a range of the disk. Empty unless the file has it in one piece. */
  OptionalLong filePosition(long position, int length) {
    Extent run = runFrom(position);
    return run.start() <= position && position + length <= run.end()
        ? OptionalLong.of(position + run.shift())
        : OptionalLong.empty();
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public long nextData(long position) {
    return Math.max(position, runFrom(position).start());
  }

  @Override
  public long endOfData(long position) {
    return runFrom(position).end();
  }

  @Override
  public void read(long position, byte[] into, int offset, int length) throws FailureException {
    Arrays.fill(into, offset, offset + length, (byte) 0);
    long end = position + length;
    for (Extent run = runFrom(position); run.start() < end; run = runFrom(run.end())) {
      long from = Math.max(position, run.start());
      file.read(
          from + run.shift(),
          into,
          offset + (int) (from - position),
          (int) (Math.min(end, run.end()) - from));
    }
  }
}
