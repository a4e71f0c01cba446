package io.sealift.client.disk;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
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
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Reads the virtual disk of a qcow2 file, with plain, zlib and zstd clusters. Parts that it does
 * not understand, such as damaged tables or a backing file, read as zeros. So the caller must
 * either verify each block's hash, or check {@link #isExact}. Opens no other file, and needs at
 * most about 50 MiB of memory. Thread-safe if the underlying file is.
 */
public final class Qcow2ClusterReader implements FileDisk.SparseFile {
  private static final int HEADER_BYTES = 112;
  private static final int SECTOR_BYTES = 512;
  private static final int MIN_CLUSTER_BITS = 9;
  private static final int MAX_CLUSTER_BITS = 21;
  private static final long OFFSET_MASK = 0x00ff_ffff_ffff_fe00L;
  private static final long COPIED = 1L << 63;
  private static final long COMPRESSED = 1L << 62;
  private static final long ZERO = 1;

  /** The only incompatible feature that this reader knows: a compression other than zlib. */
  private static final long COMPRESSION_TYPE = 8;

  private static final int ZSTD = 1;

  // These limits cap memory use at about 50 MiB. Clusters beyond them are ignored.
  private static final int MAX_TABLES = 1 << 20;
  private static final int MAX_EXTENTS = 1 << 20;

  private final FileDisk.SparseFile file;
  private final long sizeBytes;
  private final int clusterBits;
  private final boolean hasZeroFlags;
  private final boolean isZstd;
  private final List<Extent> extents = new ArrayList<>();
  private boolean isExact;

  /**
   * A range of the virtual disk that is contiguous in the file, or one compressed cluster.
   *
   * @param shift the range's file offset, less {@code start}
   * @param compressedBytes the most bytes that a compressed cluster takes; 0 for plain data
   */
  private record Extent(long start, long end, long shift, int compressedBytes) {}

  private Qcow2ClusterReader(FileDisk.SparseFile file, ByteBuffer header) {
    this.file = file;
    this.sizeBytes = Math.min(header.getLong(24), SnapshotGeometry.MAX_SIZE_BYTES);
    this.clusterBits = header.getInt(20);
    int version = header.getInt(4);
    long features = version == 3 ? header.getLong(72) : 0;
    this.hasZeroFlags = version == 3;
    this.isZstd = (features & COMPRESSION_TYPE) != 0;
    boolean hasBackingFileOrEncryption = header.getLong(8) != 0 || header.getInt(32) != 0;
    this.isExact =
        (version == 2 || version == 3)
            && !hasBackingFileOrEncryption
            && (features & ~COMPRESSION_TYPE) == 0
            && (!isZstd || header.get(104) == ZSTD)
            && sizeBytes == header.getLong(24);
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
    Qcow2ClusterReader reader = new Qcow2ClusterReader(file, header);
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

  /** Whether the reader has understood the whole file, and so gives the same bytes as QEMU. */
  public boolean isExact() {
    return isExact;
  }

  private void addTables(ByteBuffer l1, int clusterBytes) throws FailureException {
    // Bound the work by the file's size, because damaged tables may reference a cluster many times.
    long clustersLeft = file.sizeBytes() / clusterBytes;
    long tableBytes = (long) clusterBytes / Long.BYTES * clusterBytes;
    long start = 0;
    for (; start < sizeBytes && l1.hasRemaining() && clustersLeft > 0; start += tableBytes) {
      long entry = l1.getLong();
      long tableOffset = entry & OFFSET_MASK;
      isExact &= (entry & ~COPIED) == tableOffset && tableOffset % clusterBytes == 0;
      if (tableOffset != 0) {
        clustersLeft -=
            1 + addClusters(readRange(file, tableOffset, clusterBytes), start, clusterBytes);
      }
    }
    isExact &= start >= sizeBytes;
    // A preallocated image maps holes of its file, which each search for data would pass again.
    extents.removeIf(extent ->
        extent.compressedBytes() == 0
            && file.nextData(extent.start() + extent.shift()) >= extent.end() + extent.shift());
  }

  /**
   * Adds the clusters of one L2 table to the map of extents, and returns how many of them are not
   * compressed.
   *
   * @param start the offset on the virtual disk of the table's first entry
   */
  private long addClusters(ByteBuffer l2, long start, int clusterBytes) {
    isExact &= l2.hasRemaining();
    long added = 0;
    for (long diskOffset = start;
        l2.hasRemaining() && diskOffset < sizeBytes;
        diskOffset += clusterBytes) {
      long entry = l2.getLong();
      long offset = entry & OFFSET_MASK;
      long length = Math.min(clusterBytes, sizeBytes - diskOffset);
      if (extents.size() == MAX_EXTENTS) {
        isExact = false;
      } else if ((entry & COMPRESSED) != 0) {
        addCompressed(entry, diskOffset, length);
      } else {
        isExact &=
            (entry & ~COPIED & ~(hasZeroFlags ? ZERO : 0)) == offset && offset % clusterBytes == 0;
        if ((entry & ZERO) == 0 && offset != 0) {
          isExact &= offset + length <= file.sizeBytes();
          added += addPlain(diskOffset, offset, Math.min(length, file.sizeBytes() - offset));
        }
      }
    }
    return added;
  }

  private void addCompressed(long entry, long diskOffset, long length) {
    int offsetBits = 62 - (clusterBits - 8);
    long offset = entry & ((1L << offsetBits) - 1);
    long sectors = ((entry & (COMPRESSED - 1)) >> offsetBits) + 1;
    long end = Math.min(file.sizeBytes(), (offset / SECTOR_BYTES + sectors) * SECTOR_BYTES);
    isExact &= offset < end;
    if (offset < end) {
      extents.add(
          new Extent(diskOffset, diskOffset + length, offset - diskOffset, (int) (end - offset)));
    }
  }

  /** Returns the number of added clusters, which is 0 for one beyond the end of the file. */
  private int addPlain(long diskOffset, long fileOffset, long length) {
    if (length <= 0) {
      return 0;
    }
    long shift = fileOffset - diskOffset;
    int lastIndex = extents.size() - 1;
    if (lastIndex >= 0
        && extents
            .get(lastIndex)
            .equals(new Extent(extents.get(lastIndex).start(), diskOffset, shift, 0))) {
      extents.set(
          lastIndex, new Extent(extents.get(lastIndex).start(), diskOffset + length, shift, 0));
    } else {
      extents.add(new Extent(diskOffset, diskOffset + length, shift, 0));
    }
    return 1;
  }

  /** Returns the first extent that ends after this disk offset, or an empty sentinel extent. */
  private Extent extentFrom(long position) {
    int searchResult =
        Collections.binarySearch(
            extents, new Extent(0, position + 1, 0, 0), Comparator.comparingLong(Extent::end));
    int index = searchResult >= 0 ? searchResult : -searchResult - 1;
    return index < extents.size()
        ? extents.get(index)
        : new Extent(Long.MAX_VALUE, Long.MAX_VALUE, 0, 0);
  }

  /** Returns the file offset of a range of the disk. Empty unless the file has it in one piece. */
  OptionalLong filePosition(long position, int length) {
    Extent extent = extentFrom(position);
    return extent.compressedBytes() == 0
            && extent.start() <= position
            && position + length <= extent.end()
        ? OptionalLong.of(position + extent.shift())
        : OptionalLong.empty();
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Also skips the holes of the file, because a preallocated image maps all of its clusters. */
  @Override
  public long nextData(long position) {
    Extent extent = extentFrom(position);
    for (;
        extent.start() != Long.MAX_VALUE && extent.compressedBytes() == 0;
        extent = extentFrom(extent.end())) {
      long data = file.nextData(Math.max(position, extent.start()) + extent.shift());
      if (data < extent.end() + extent.shift()) {
        return data - extent.shift();
      }
    }
    return Math.max(position, extent.start());
  }

  @Override
  public long endOfData(long position) {
    Extent extent = extentFrom(position);
    return extent.compressedBytes() > 0 || extent.start() > position
        ? extent.end()
        : Math.min(extent.end() + extent.shift(), file.endOfData(position + extent.shift()))
            - extent.shift();
  }

  @Override
  public void read(long position, byte[] target, int offset, int length) throws FailureException {
    long end = position + length;
    long done = position;
    for (Extent extent = extentFrom(position);
        extent.start() < end;
        extent = extentFrom(extent.end())) {
      long from = Math.max(position, extent.start());
      int targetOffset = offset + (int) (from - position);
      Arrays.fill(target, offset + (int) (done - position), targetOffset, (byte) 0);
      done = Math.min(end, extent.end());
      if (extent.compressedBytes() == 0) {
        file.read(from + extent.shift(), target, targetOffset, (int) (done - from));
      } else {
        System.arraycopy(
            decompress(extent),
            (int) (from - extent.start()),
            target,
            targetOffset,
            (int) (done - from));
      }
    }
    Arrays.fill(target, offset + (int) (done - position), offset + length, (byte) 0);
  }

  private byte[] decompress(Extent cluster) throws FailureException {
    byte[] compressed =
        readRange(file, cluster.start() + cluster.shift(), cluster.compressedBytes()).array();
    byte[] plain = new byte[1 << clusterBits];
    try {
      if (isZstd ? unpackZstd(compressed, plain) : inflate(compressed, plain)) {
        return plain;
      }
    } catch (DataFormatException | ZstdException e) {
      // The message below says all that a user can act on.
    }
    throw new LocalFileException.Damaged(
            "the compressed cluster at byte %d of the disk is damaged; get the file again"
                .formatted(cluster.start()))
        .asFailure();
  }

  private static boolean inflate(byte[] compressed, byte[] plain) throws DataFormatException {
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(compressed);
      return inflater.inflate(plain) == plain.length;
    } finally {
      inflater.end();
    }
  }

  /** Like QEMU, accepts several frames, and ignores the padding after the last one. */
  private static boolean unpackZstd(byte[] compressed, byte[] plain) {
    int plainBytes = 0;
    for (int start = 0; plainBytes < plain.length && start < compressed.length; ) {
      int frameBytes =
          (int) Zstd.findFrameCompressedSize(compressed, start, compressed.length - start);
      plainBytes +=
          (int)
              Zstd.decompressByteArray(
                  plain, plainBytes, plain.length - plainBytes, compressed, start, frameBytes);
      start += frameBytes;
    }
    return plainBytes == plain.length;
  }
}
