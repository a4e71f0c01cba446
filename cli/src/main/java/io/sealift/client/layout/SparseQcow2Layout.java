package io.sealift.client.layout;

import static io.sealift.client.layout.Qcow2Layout.ceilDiv;

import io.sealift.blocks.disk.BlockSet;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collection;

/**
 * A sparse qcow2 file in which each byte of the disk has a fixed offset, so that a new version can
 * be written over the old one. The order is header, the whole disk, L2 tables, L1 table, refcount
 * table, refcount blocks. The tables come last, so that the data stays in place when the disk
 * grows. Only blocks with data are mapped. Immutable.
 */
public final class SparseQcow2Layout {
  /** The file offset of the disk's first byte. */
  public static final int DATA_OFFSET = Qcow2Layout.CLUSTER_BYTES;

  private static final int CLUSTER_BYTES = Qcow2Layout.CLUSTER_BYTES;
  private static final int ENTRIES_PER_CLUSTER = CLUSTER_BYTES / Long.BYTES;
  private static final int REFCOUNTS_PER_CLUSTER = CLUSTER_BYTES / Short.BYTES;

  private final long diskBytes;
  private final int l1Entries;

  /** The clusters of the file that are in use. Cluster 1 is the disk's first one. */
  private final BitSet used = new BitSet();

  // The fields below hold the cluster number at which each section starts.
  private final int l2Start;
  private final int l1Start;
  private final int refcountTableStart;
  private final int refcountBlocksStart;
  private final int clusterCount;

  /**
   * Computes the tables for one version of a disk.
   *
   * @param dataBlocks the disk's non-zero blocks, in any order
   */
  public SparseQcow2Layout(long diskBytes, Collection<BlockSet> dataBlocks) {
    this.diskBytes = diskBytes;
    l1Entries = ceilDiv(diskBytes, (long) ENTRIES_PER_CLUSTER * CLUSTER_BYTES);
    l2Start = 1 + ceilDiv(diskBytes, CLUSTER_BYTES);
    l1Start = l2Start + l1Entries;
    refcountTableStart = l1Start + ceilDiv(l1Entries, ENTRIES_PER_CLUSTER);
    // One further block covers the refcount structures themselves.
    int refcountBlocks = ceilDiv(refcountTableStart, REFCOUNTS_PER_CLUSTER) + 1;
    refcountBlocksStart = refcountTableStart + ceilDiv(refcountBlocks, ENTRIES_PER_CLUSTER);
    clusterCount = refcountBlocksStart + refcountBlocks;

    used.set(0);
    used.set(l1Start, clusterCount);
    for (BlockSet blocks : dataBlocks) {
      for (int block : blocks.numbers()) {
        int cluster =
            (int) (blocks.geometry().blockOffset(blocks.segment(), block) / CLUSTER_BYTES);
        used.set(1 + cluster, 1 + cluster + ceilDiv(blocks.length(block), CLUSTER_BYTES));
        used.set(l2Start + cluster / ENTRIES_PER_CLUSTER);
      }
    }
  }

  private static long position(int cluster) {
    return (long) cluster * CLUSTER_BYTES;
  }

  /** The length of the file, including its holes. */
  public long sizeBytes() {
    return position(clusterCount);
  }

  /** Receives a range of file offsets, from {@code start} to before {@code end}. */
  @FunctionalInterface
  public interface RangeSink<E extends Exception> {
    void accept(long start, long end) throws E;
  }

  /** Lists the ranges of the file that this version does not use, and that may be holes. */
  public <E extends Exception> void forEachUnusedRange(RangeSink<E> sink) throws E {
    for (int start = used.nextClearBit(0); start < clusterCount; ) {
      int end = used.nextSetBit(start);
      sink.accept(position(start), position(end));
      start = used.nextClearBit(end);
    }
  }

  /**
   * Writes the header and the tables, and the zeros between the disk's end and that of its cluster.
   */
  public <E extends Exception> void writeMetadata(ExportFileLayout.Sink<E> sink) throws E {
    long diskEnd = DATA_OFFSET + diskBytes;
    sink.write(ByteBuffer.allocate((int) (position(l2Start) - diskEnd)), diskEnd);
    for (int cluster = used.nextSetBit(l2Start);
        cluster >= 0;
        cluster = used.nextSetBit(cluster + 1)) {
      sink.write(tableCluster(cluster), position(cluster));
    }
    ByteBuffer header = ByteBuffer.allocate(CLUSTER_BYTES);
    Qcow2Layout.putHeader(
        header,
        diskBytes,
        position(l1Start),
        position(refcountTableStart),
        refcountBlocksStart - refcountTableStart);
    sink.write(header, 0);
  }

  private ByteBuffer tableCluster(int cluster) {
    if (cluster < l1Start) {
      return pointers(1 + (cluster - l2Start) * ENTRIES_PER_CLUSTER, l2Start, Qcow2Layout.COPIED);
    } else if (cluster < refcountTableStart) {
      return pointers(
          l2Start + (cluster - l1Start) * ENTRIES_PER_CLUSTER, l1Start, Qcow2Layout.COPIED);
    } else if (cluster < refcountBlocksStart) {
      return pointers(
          refcountBlocksStart + (cluster - refcountTableStart) * ENTRIES_PER_CLUSTER,
          clusterCount,
          0);
    }
    ByteBuffer refcounts = ByteBuffer.allocate(CLUSTER_BYTES);
    int first = (cluster - refcountBlocksStart) * REFCOUNTS_PER_CLUSTER;
    used.get(first, first + REFCOUNTS_PER_CLUSTER).stream()
        .forEach(entry -> refcounts.putShort(entry * Short.BYTES, (short) 1));
    return refcounts;
  }

  /**
   * Returns a table that points to each used cluster from {@code first} on, but not from {@code
   * end} on.
   */
  private ByteBuffer pointers(int first, int end, long flags) {
    ByteBuffer table = ByteBuffer.allocate(CLUSTER_BYTES);
    used.get(first, Math.min(end, first + ENTRIES_PER_CLUSTER)).stream()
        .forEach(entry -> table.putLong(entry * Long.BYTES, flags | position(first + entry)));
    return table;
  }
}
