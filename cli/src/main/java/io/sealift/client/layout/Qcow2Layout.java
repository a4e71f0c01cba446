package io.sealift.client.layout;

import io.sealift.blocks.disk.BlockSet;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A qcow2 file that is computed from a disk's size and its blocks with data: version 3, clusters of
 * 64 KiB, refcounts of 16 bits. The order is header, L1 table, refcount table, refcount blocks, L2
 * tables, data. QEMU counts sectors, so the disk's size is rounded up to 512 bytes.
 *
 * <p>Needs 1 KiB of memory for each 512 MiB that have any data. Immutable.
 */
public final class Qcow2Layout implements ExportFileLayout {
  private static final int CLUSTER_BITS = 16;
  public static final int CLUSTER_BYTES = 1 << CLUSTER_BITS;

  /** The first four bytes of a qcow2 file. */
  public static final int MAGIC = 0x514649fb;

  private static final int VERSION = 3;
  private static final int HEADER_BYTES = 104;
  private static final int REFCOUNT_ORDER = 4;
  private static final int SECTOR_BYTES = 512;
  private static final int ENTRIES_PER_CLUSTER = CLUSTER_BYTES / Long.BYTES;
  private static final int REFCOUNTS_PER_CLUSTER = CLUSTER_BYTES / Short.BYTES;

  /**
   * The qcow2 flag {@code QCOW_OFLAG_COPIED} of an L1 or L2 table entry: the cluster has a refcount
   * of 1, so it can be written in place.
   */
  static final long COPIED = 1L << 63;

  private final long diskBytes;

  // Parallel arrays with one element per L2 table: its index in the L1 table, its used entries, and
  // the number of data clusters that precede it.
  private final int[] tableIndexes;
  private final List<BitSet> tables;
  private final int[] clustersBefore;

  // The fields below hold the cluster number at which each section of the qcow2 file starts.
  private static final int L1_TABLE_START = 1;
  private final int refcountTableStart;
  private final int refcountBlocksStart;
  private final int l2TablesStart;
  private final int dataStart;
  private final int clusterCount;

  /**
   * Computes where each table and data cluster goes in the qcow2 file.
   *
   * @param diskBytes the virtual disk's size
   * @param dataBlocks the disk's non-zero blocks, in any order
   */
  public Qcow2Layout(long diskBytes, Collection<BlockSet> dataBlocks) {
    this.diskBytes = diskBytes;
    SortedMap<Integer, BitSet> usedEntries = usedEntries(dataBlocks);
    tableIndexes = usedEntries.keySet().stream().mapToInt(Integer::intValue).toArray();
    tables = List.copyOf(usedEntries.values());
    clustersBefore = new int[tables.size() + 1];
    for (int table = 0; table < tables.size(); table++) {
      clustersBefore[table + 1] = clustersBefore[table] + tables.get(table).cardinality();
    }
    refcountTableStart = L1_TABLE_START + ceilDiv(l1Entries(), ENTRIES_PER_CLUSTER);
    int otherClusters = refcountTableStart + tables.size() + clustersBefore[tables.size()];
    // Add refcount blocks until they cover all clusters, including themselves and the refcount
    // table.
    int refcountBlockCount = ceilDiv(otherClusters, REFCOUNTS_PER_CLUSTER);
    while (refcountBlockCount * REFCOUNTS_PER_CLUSTER
        < otherClusters + refcountBlockCount + ceilDiv(refcountBlockCount, ENTRIES_PER_CLUSTER)) {
      refcountBlockCount++;
    }
    refcountBlocksStart = refcountTableStart + ceilDiv(refcountBlockCount, ENTRIES_PER_CLUSTER);
    l2TablesStart = refcountBlocksStart + refcountBlockCount;
    dataStart = l2TablesStart + tables.size();
    clusterCount = dataStart + clustersBefore[tables.size()];
  }

  private static SortedMap<Integer, BitSet> usedEntries(Collection<BlockSet> dataBlocks) {
    SortedMap<Integer, BitSet> usedEntries = new TreeMap<>();
    for (BlockSet blocks : dataBlocks) {
      for (int block : blocks.numbers()) {
        // A block never spans two L2 tables, because the block size is a power of two.
        int cluster = cluster(blocks.geometry().blockOffset(blocks.segment(), block));
        int entry = cluster % ENTRIES_PER_CLUSTER;
        usedEntries
            .computeIfAbsent(
                cluster / ENTRIES_PER_CLUSTER, index -> new BitSet(ENTRIES_PER_CLUSTER))
            .set(entry, entry + ceilDiv(blocks.length(block), CLUSTER_BYTES));
      }
    }
    return usedEntries;
  }

  @Override
  public long sizeBytes() {
    return position(clusterCount);
  }

  @Override
  public long paddingStart() {
    return dataStart == clusterCount
        ? sizeBytes()
        : sizeBytes() - Math.max(0, diskPosition(sizeBytes() - 1) + 1 - diskBytes);
  }

  @Override
  public long filePosition(long diskPosition) {
    int table = Arrays.binarySearch(tableIndexes, cluster(diskPosition) / ENTRIES_PER_CLUSTER);
    int entry = cluster(diskPosition) % ENTRIES_PER_CLUSTER;
    if (table < 0 || !tables.get(table).get(entry)) {
      throw new IllegalArgumentException("the disk has no data at " + diskPosition);
    }
    int before = clustersBefore[table] + tables.get(table).get(0, entry).cardinality();
    return position(dataStart + before) + diskPosition % CLUSTER_BYTES;
  }

  /**
   * Converts a qcow2 file offset to a virtual disk offset. The mapping is contiguous to the end of
   * the cluster. From {@link #paddingStart} on, the result is beyond the end of the disk.
   *
   * @throws IndexOutOfBoundsException if the offset is in the metadata or outside the file
   */
  long diskPosition(long filePosition) {
    int dataCluster =
        Objects.checkIndex(cluster(filePosition) - dataStart, clusterCount - dataStart);
    int searchResult = Arrays.binarySearch(clustersBefore, dataCluster);
    int table = searchResult >= 0 ? searchResult : -searchResult - 2;
    int entry = nthSetBit(tables.get(table), dataCluster - clustersBefore[table]);
    return position(tableIndexes[table] * ENTRIES_PER_CLUSTER + entry)
        + filePosition % CLUSTER_BYTES;
  }

  /**
   * Returns the index of the 1-bit that has exactly {@code before} 1-bits below it. For example,
   * with the bits 2, 5 and 9 set, {@code before == 1} yields 5.
   */
  private static int nthSetBit(BitSet bits, int before) {
    int remaining = before;
    int runStart = bits.nextSetBit(0);
    for (int runEnd = bits.nextClearBit(runStart);
        runEnd - runStart <= remaining;
        runEnd = bits.nextClearBit(runStart)) {
      remaining -= runEnd - runStart;
      runStart = bits.nextSetBit(runEnd);
    }
    return runStart + remaining;
  }

  @Override
  public <E extends Exception> void writeMetadata(Sink<E> sink) throws E {
    for (int cluster = 0; cluster < dataStart; cluster++) {
      sink.write(metadataCluster(cluster), position(cluster));
    }
  }

  /**
   * Generates the content of the metadata cluster with this number.
   *
   * @throws IndexOutOfBoundsException if it is not a metadata cluster
   */
  private ByteBuffer metadataCluster(int cluster) {
    Objects.checkIndex(cluster, dataStart);
    ByteBuffer bytes = ByteBuffer.allocate(CLUSTER_BYTES);
    if (cluster < L1_TABLE_START) {
      putHeader(
          bytes,
          diskBytes,
          position(L1_TABLE_START),
          position(refcountTableStart),
          refcountBlocksStart - refcountTableStart);
    } else if (cluster < refcountTableStart) {
      putL1(bytes, cluster - L1_TABLE_START);
    } else if (cluster < refcountBlocksStart) {
      int first = refcountBlocksStart + (cluster - refcountTableStart) * ENTRIES_PER_CLUSTER;
      for (int block = first;
          block < Math.min(l2TablesStart, first + ENTRIES_PER_CLUSTER);
          block++) {
        bytes.putLong(position(block));
      }
    } else if (cluster < l2TablesStart) {
      int refcountEntries =
          Math.min(
              REFCOUNTS_PER_CLUSTER,
              clusterCount - (cluster - refcountBlocksStart) * REFCOUNTS_PER_CLUSTER);
      for (int i = 0; i < refcountEntries; i++) {
        bytes.putShort((short) 1);
      }
    } else {
      putL2(bytes, cluster - l2TablesStart);
    }
    return bytes.clear();
  }

  /** Writes the header of a file that has its tables at these offsets. */
  static void putHeader(
      ByteBuffer bytes,
      long diskBytes,
      long l1Offset,
      long refcountTableOffset,
      int refcountTableClusters) {
    bytes.putInt(0, MAGIC).putInt(4, VERSION).putInt(20, CLUSTER_BITS);
    bytes.putLong(24, Math.ceilDiv(diskBytes, SECTOR_BYTES) * SECTOR_BYTES);
    bytes.putInt(36, ceilDiv(diskBytes, ENTRIES_PER_CLUSTER * CLUSTER_BYTES)).putLong(40, l1Offset);
    bytes.putLong(48, refcountTableOffset).putInt(56, refcountTableClusters);
    bytes.putInt(96, REFCOUNT_ORDER).putInt(100, HEADER_BYTES);
  }

  private void putL1(ByteBuffer bytes, int l1Cluster) {
    for (int table = 0; table < tableIndexes.length; table++) {
      if (tableIndexes[table] / ENTRIES_PER_CLUSTER == l1Cluster) {
        bytes.putLong(
            tableIndexes[table] % ENTRIES_PER_CLUSTER * Long.BYTES,
            COPIED | position(l2TablesStart + table));
      }
    }
  }

  private void putL2(ByteBuffer bytes, int table) {
    BitSet usedEntries = tables.get(table);
    int nextCluster = dataStart + clustersBefore[table];
    for (int entry = usedEntries.nextSetBit(0);
        entry >= 0;
        entry = usedEntries.nextSetBit(entry + 1)) {
      bytes.putLong(entry * Long.BYTES, COPIED | position(nextCluster++));
    }
  }

  private int l1Entries() {
    return ceilDiv(diskBytes, ENTRIES_PER_CLUSTER * CLUSTER_BYTES);
  }

  private static int cluster(long position) {
    return Math.toIntExact(position >> CLUSTER_BITS);
  }

  private static long position(int cluster) {
    return (long) cluster << CLUSTER_BITS;
  }

  /** Divides, and rounds up. */
  static int ceilDiv(long amount, long unit) {
    return Math.toIntExact(Math.ceilDiv(amount, unit));
  }
}
