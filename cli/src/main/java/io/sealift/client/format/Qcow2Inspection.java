package io.sealift.client.format;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks a qcow2 file's header, header extensions and cluster tables. Refuses backing files,
 * external data files, encryption, and unknown or dirty state. Also refuses tables that do not fit
 * into the file, and clusters that are used again and again: they would turn a small file into a
 * huge disk.
 *
 * <p>Header, big-endian: 4 version, 8 backing file offset, 20 cluster bits, 24 size, 32 encryption,
 * 36 L1 entries, 40 L1 offset, 48 refcount table offset, 56 its clusters, 60 snapshots, 64 their
 * offset; version 3: 72 incompatible features, 96 refcount order, 100 header length, 104
 * compression.
 */
final class Qcow2Inspection {
  private static final int SECTOR_BYTES = 512;
  private static final int V2_HEADER_BYTES = 72;
  private static final int V3_HEADER_BYTES = 104;
  private static final int MIN_CLUSTER_BITS = 9;
  private static final int MAX_CLUSTER_BITS = 21;
  private static final int MIN_EXTENDED_CLUSTER_BITS = 14;
  private static final long MAX_L1_BYTES = 32L << 20;
  private static final long MAX_REFCOUNT_TABLE_BYTES = 8L << 20;
  private static final int MAX_REFCOUNT_ORDER = 6;
  private static final int MAX_INTERNAL_SNAPSHOTS = 1_024;
  private static final long DIRTY = 1;
  private static final long CORRUPT = 2;
  private static final long EXTERNAL_DATA = 4;
  private static final long COMPRESSION_TYPE = 8;
  private static final long EXTENDED_L2 = 16;
  private static final int EXTENSION_END = 0;
  private static final int EXTENSION_BACKING_FORMAT = 0xe2792aca;
  private static final int EXTENSION_ENCRYPTION = 0x0537be77;
  private static final String EXTERNAL_DATA_REFUSAL =
      "it has an external data file; if you trust it, merge them with qemu-img convert -f qcow2 -O"
          + " qcow2 FILE WHOLE";
  private static final int EXTENSION_EXTERNAL_DATA = 0x44415441;
  private static final long OFFSET_MASK = 0x00ff_ffff_ffff_fe00L;
  private static final long COMPRESSED = 1L << 62;

  private static final String BACKING_FILE_MESSAGE =
      "it has a backing file; merge them with qemu-img convert -f qcow2 -O qcow2 FILE WHOLE";

  private final BoundedImageReader reader;
  private final long sizeBytes;
  private final int clusterBits;
  private final int l1Entries;
  private final long l1Offset;
  private final int l2EntryBytes;
  private final DiskImageBombGuard bombGuard;

  Qcow2Inspection(BoundedImageReader reader) throws IOException, ImageRefusedException {
    this.reader = reader;
    this.bombGuard = new DiskImageBombGuard(reader.size());
    ByteBuffer header = reader.read(0, (int) Math.min(reader.size(), 112), ByteOrder.BIG_ENDIAN);
    refuseIf(header.limit() < V2_HEADER_BYTES, "the header is cut off");
    int version = header.getInt(4);
    refuseIf(version != 2 && version != 3, "qcow2 version must be 2 or 3");
    refuseIf(header.getLong(8) != 0 || header.getInt(16) != 0, BACKING_FILE_MESSAGE);
    clusterBits = header.getInt(20);
    refuseIf(
        clusterBits < MIN_CLUSTER_BITS || clusterBits > MAX_CLUSTER_BITS,
        "cluster size must be 512 bytes to 2 MiB");
    sizeBytes = header.getLong(24);
    ImageInspector.requireSize(sizeBytes);
    refuseIf(sizeBytes % SECTOR_BYTES != 0, "the disk's size is not a multiple of 512 bytes");
    refuseIf(
        header.getInt(32) != 0,
        "it is encrypted; import it through qemu-nbd, as docs/guides/files.md shows");
    refuseIf(
        Integer.compareUnsigned(header.getInt(60), MAX_INTERNAL_SNAPSHOTS) > 0,
        "it has too many internal snapshots");
    refuseIf(
        header.getInt(60) != 0 && !reader.containsRange(header.getLong(64), 1),
        "its snapshot table is outside the file, which may be cut off");
    long features = 0;
    int headerBytes = V2_HEADER_BYTES;
    if (version == 3) {
      refuseIf(header.limit() < V3_HEADER_BYTES, "the header is cut off");
      features = header.getLong(72);
      headerBytes = header.getInt(100);
      checkVersion3(header, features, headerBytes);
    }
    checkExtensions(headerBytes);
    l2EntryBytes = (features & EXTENDED_L2) != 0 ? 16 : 8;
    refuseIf(
        l2EntryBytes == 16 && clusterBits < MIN_EXTENDED_CLUSTER_BITS,
        "extended L2 entries need larger clusters");
    l1Entries = header.getInt(36);
    l1Offset = header.getLong(40);
    checkTables(header.getLong(48), header.getInt(56));
    checkClusters();
  }

  long sizeBytes() {
    return sizeBytes;
  }

  private long clusterBytes() {
    return 1L << clusterBits;
  }

  private long bytesPerL1Entry() {
    return clusterBytes() / l2EntryBytes * clusterBytes();
  }

  private void checkVersion3(ByteBuffer header, long features, int headerBytes)
      throws ImageRefusedException {
    refuseIf((features & EXTERNAL_DATA) != 0, EXTERNAL_DATA_REFUSAL);
    refuseIf(
        (features & (DIRTY | CORRUPT)) != 0,
        "it is marked dirty or corrupt; repair it with qemu-img check -r all");
    refuseIf(
        (features & ~(COMPRESSION_TYPE | EXTENDED_L2)) != 0,
        "it has unknown incompatible features");
    refuseIf(
        Integer.compareUnsigned(header.getInt(96), MAX_REFCOUNT_ORDER) > 0,
        "refcount order must be 0 to 6");
    refuseIf(
        headerBytes < V3_HEADER_BYTES || headerBytes % 8 != 0 || headerBytes > clusterBytes(),
        "the header's length is wrong");
    int compression =
        headerBytes > V3_HEADER_BYTES && header.limit() > V3_HEADER_BYTES
            ? header.get(V3_HEADER_BYTES)
            : 0;
    refuseIf(compression < 0 || compression > 1, "its compression is unknown");
    refuseIf(
        (compression != 0) != ((features & COMPRESSION_TYPE) != 0),
        "its compression is marked wrongly");
  }

  private void checkExtensions(int headerBytes) throws IOException, ImageRefusedException {
    long position = headerBytes;
    while (position + 8 <= clusterBytes()) {
      ByteBuffer extension = reader.read(position, 8, ByteOrder.BIG_ENDIAN);
      int type = extension.getInt(0);
      long length = Integer.toUnsignedLong(extension.getInt(4));
      if (type == EXTENSION_END) {
        return;
      }
      refuseIf(type == EXTENSION_BACKING_FORMAT, "it has a backing file's format");
      refuseIf(type == EXTENSION_ENCRYPTION, "it is encrypted");
      refuseIf(type == EXTENSION_EXTERNAL_DATA, EXTERNAL_DATA_REFUSAL);
      position += 8 + (length + 7) / 8 * 8;
      refuseIf(position > clusterBytes(), "a header extension is larger than the header's cluster");
    }
  }

  private void checkTables(long refcountOffset, int refcountClusters) throws ImageRefusedException {
    long l1Bytes = Integer.toUnsignedLong(l1Entries) * 8;
    refuseIf(l1Bytes > MAX_L1_BYTES, "its L1 table is too large");
    refuseIf(
        Math.ceilDiv(sizeBytes, bytesPerL1Entry()) > l1Entries,
        "its L1 table is too small for the disk");
    refuseIf(
        !isAligned(l1Offset) || !reader.containsRange(l1Offset, l1Bytes),
        "its L1 table is outside the file, which may be cut off");
    long refcountBytes = Integer.toUnsignedLong(refcountClusters) * clusterBytes();
    refuseIf(
        refcountBytes < 1 || refcountBytes > MAX_REFCOUNT_TABLE_BYTES,
        "its refcount table is too large");
    refuseIf(
        !isAligned(refcountOffset) || !reader.containsRange(refcountOffset, 1),
        "its refcount table is outside the file, which may be cut off");
  }

  /**
   * Walks the L1 and L2 tables, and checks that everything they point to lies inside the file.
   * Otherwise the missing data of a truncated file would be read as zeros.
   */
  private void checkClusters() throws IOException, ImageRefusedException {
    Set<Long> seenTables = new HashSet<>();
    int entriesPerRead = BoundedImageReader.MAX_READ_BYTES / 8;
    for (int first = 0; first < l1Entries; first += entriesPerRead) {
      int count = Math.min(entriesPerRead, l1Entries - first);
      ByteBuffer entries = reader.read(l1Offset + first * 8L, count * 8, ByteOrder.BIG_ENDIAN);
      for (int i = 0; i < count; i++) {
        long tableOffset = entries.getLong(i * 8) & OFFSET_MASK;
        if (tableOffset != 0) {
          refuseIf(
              !isAligned(tableOffset) || !reader.containsRange(tableOffset, clusterBytes()),
              "an L2 table is outside the file, which may be cut off");
          refuseIf(!seenTables.add(tableOffset), "two L1 entries share one L2 table");
          checkL2(tableOffset, (first + i) * bytesPerL1Entry());
        }
      }
    }
    bombGuard.requireDistinct();
  }

  /**
   * Checks that the clusters of one L2 table lie inside the file.
   *
   * @param tableOffset the table's offset in the file
   * @param start the offset on the virtual disk of the table's first entry
   */
  private void checkL2(long tableOffset, long start) throws IOException, ImageRefusedException {
    int chunkBytes = (int) Math.min(clusterBytes(), BoundedImageReader.MAX_READ_BYTES);
    long diskBytes = sizeBytes - start;
    for (long offset = 0; offset < clusterBytes(); offset += chunkBytes) {
      ByteBuffer entries = reader.read(tableOffset + offset, chunkBytes, ByteOrder.BIG_ENDIAN);
      for (int i = 0; i < chunkBytes; i += l2EntryBytes) {
        long entry = entries.getLong(i);
        if ((entry & COMPRESSED) != 0) {
          checkCompressed(entry);
        } else {
          long allocatedBytes =
              l2EntryBytes == 16 ? subclusterBytes(entries.getInt(i + 12)) : diskBytes;
          checkCluster(entry & OFFSET_MASK, Math.min(allocatedBytes, diskBytes));
        }
        diskBytes -= clusterBytes();
      }
    }
  }

  /**
   * Returns a cluster's length in bytes up to its last allocated subcluster. {@code allocated} has
   * one bit for each of the 32 subclusters.
   */
  private long subclusterBytes(int allocated) {
    return clusterBytes() / Integer.SIZE * (Integer.SIZE - Integer.numberOfLeadingZeros(allocated));
  }

  /**
   * Checks that a compressed cluster is inside the file. Its last sector may be partial, because
   * some writers do not pad it.
   */
  private void checkCompressed(long entry) throws ImageRefusedException {
    int offsetBits = 62 - (clusterBits - 8);
    long offset = entry & ((1L << offsetBits) - 1);
    long furtherSectors = (entry & (COMPRESSED - 1)) >> offsetBits;
    bombGuard.recordCompressed(offset);
    long lastSector = (offset / SECTOR_BYTES + furtherSectors) * SECTOR_BYTES;
    refuseIf(
        offset < clusterBytes() || Math.max(offset, lastSector) >= reader.size(),
        "a compressed cluster is outside the file, which may be cut off");
  }

  private void checkCluster(long offset, long diskBytes) throws ImageRefusedException {
    long length = Math.max(1, Math.min(diskBytes, clusterBytes()));
    if (offset != 0) {
      bombGuard.recordUncompressed(length);
    }
    refuseIf(
        offset != 0 && (!isAligned(offset) || !reader.containsRange(offset, length)),
        "a cluster is outside the file, which may be cut off");
  }

  /** Whether an offset is cluster-aligned and beyond cluster 0, which holds the header. */
  private boolean isAligned(long offset) {
    return offset >= clusterBytes() && (offset & (clusterBytes() - 1)) == 0;
  }
}
