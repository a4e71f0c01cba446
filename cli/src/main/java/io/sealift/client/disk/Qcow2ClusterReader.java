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
  private static final int MAX_EXTENTS = 1 << 20;

  private final FileDisk.SparseFile file;
  private final long sizeBytes;
  private final List<Extent> extents = new ArrayList<>();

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
    ByteBuffer header = readRange(file, 0, HEADER_BYTES);
    if (!header.hasRemaining() || header.getInt(0) != Qcow2Layout.MAGIC) {
      return file;
    }
    int clusterBits = header.getInt(20);
    long sizeBytes = Math.min(header.getLong(24), SnapshotGeometry.MAX_SIZE_BYTES);
    if (clusterBits < MIN_CLUSTER_BITS || clusterBits > MAX_CLUSTER_BITS || sizeBytes < 1) {
      return file;
    }
    int tableCount = (int) Math.min(MAX_TABLES, Integer.toUnsignedLong(header.getInt(36)));
    Qcow2ClusterReader reader = new Qcow2ClusterReader(file, sizeBytes);
    reader.addTables(
        readRange(file, header.getLong(40), tableCount * Long.BYTES), 1 << clusterBits);
    return reader;
  }

  /** Reads a byte range, or returns an empty buffer if the range is not within the file. */
  private static ByteBuffer readRange(FileDisk.SparseFile file, long position, int length)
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
      long tableOffset = l1.getLong() & OFFSET_MASK;
      if (tableOffset != 0) {
        clustersLeft -=
            1 + addClusters(readRange(file, tableOffset, clusterBytes), start, clusterBytes);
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
    for (long diskOffset = start;
        l2.hasRemaining() && extents.size() < MAX_EXTENTS;
        diskOffset += clusterBytes) {
      long entry = l2.getLong();
      long offset = entry & OFFSET_MASK;
      if ((entry & COMPRESSED_OR_ZERO) == 0 && offset != 0 && offset < file.sizeBytes()) {
        add(
            new Extent(
                diskOffset,
                diskOffset + Math.min(clusterBytes, file.sizeBytes() - offset),
                offset - diskOffset));
        added++;
      }
    }
    return added;
  }

  private void add(Extent extent) {
    int lastIndex = extents.size() - 1;
    if (lastIndex >= 0
        && extents.get(lastIndex).end() == extent.start()
        && extents.get(lastIndex).shift() == extent.shift()) {
      extents.set(
          lastIndex, new Extent(extents.get(lastIndex).start(), extent.end(), extent.shift()));
    } else {
      extents.add(extent);
    }
  }

  /** Returns the first extent that ends after this disk offset, or an empty sentinel extent. */
  private Extent extentFrom(long position) {
    int searchResult =
        Collections.binarySearch(
            extents, new Extent(0, position + 1, 0), Comparator.comparingLong(Extent::end));
    int index = searchResult >= 0 ? searchResult : -searchResult - 1;
    return index < extents.size()
        ? extents.get(index)
        : new Extent(Long.MAX_VALUE, Long.MAX_VALUE, 0);
  }

  /** Returns the file offset of a range of the disk. Empty unless the file has it in one piece. */
  OptionalLong filePosition(long position, int length) {
    Extent extent = extentFrom(position);
    return extent.start() <= position && position + length <= extent.end()
        ? OptionalLong.of(position + extent.shift())
        : OptionalLong.empty();
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public long nextData(long position) {
    return Math.max(position, extentFrom(position).start());
  }

  @Override
  public long endOfData(long position) {
    return extentFrom(position).end();
  }

  @Override
  public void read(long position, byte[] target, int offset, int length) throws FailureException {
    Arrays.fill(target, offset, offset + length, (byte) 0);
    long end = position + length;
    for (Extent extent = extentFrom(position);
        extent.start() < end;
        extent = extentFrom(extent.end())) {
      long from = Math.max(position, extent.start());
      file.read(
          from + extent.shift(),
          target,
          offset + (int) (from - position),
          (int) (Math.min(end, extent.end()) - from));
    }
  }
}
