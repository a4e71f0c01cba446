package io.sealift.client.format;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import io.sealift.model.SnapshotGeometry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Checks a VDI's header and block table. Refuses snapshots, linked clones, and blocks that are
 * outside the file or used twice.
 *
 * <p>Header, little-endian: 68 version, 76 type (1 dynamic, 2 fixed, 3 undo, 4 differencing), 340
 * table offset, 344 data offset, 360 sector size, 368 size, 376 block size, 380 extra bytes of each
 * block, 384 table entries, 424 id of the parent, 440 id of the parent's last change. A table entry
 * is the number of a block after the data offset.
 */
final class VdiInspection {
  private static final int SECTOR_BYTES = 512;
  private static final int VERSION = 0x0001_0001;
  private static final int DYNAMIC = 1;
  private static final int FIXED = 2;
  private static final int BLOCK_BYTES = ExtentOverlapDetector.MEBIBYTE;
  private static final long MAX_ENTRIES = SnapshotGeometry.MAX_SIZE_BYTES / BLOCK_BYTES;
  private static final int UNUSED = -1;
  private static final int ZEROS = -2;

  private final BoundedImageReader reader;
  private final long sizeBytes;

  VdiInspection(BoundedImageReader reader) throws IOException, ImageRefusedException {
    this.reader = reader;
    refuseIf(reader.size() < SECTOR_BYTES, "the header is cut off");
    ByteBuffer header = reader.read(0, SECTOR_BYTES, ByteOrder.LITTLE_ENDIAN);
    refuseIf(header.getInt(68) != VERSION, "its version is unknown");
    int type = header.getInt(76);
    long parentIdBits =
        header.getLong(424) | header.getLong(432) | header.getLong(440) | header.getLong(448);
    refuseIf(
        (type != DYNAMIC && type != FIXED) || parentIdBits != 0,
        "it is a differencing disk, which needs its parent; merge them with VBoxManage"
            + " clonemedium FILE WHOLE.vdi");
    refuseIf(header.getInt(360) != SECTOR_BYTES, "its sector size must be 512 bytes");
    // Also refuse per-block extra bytes (header offset 380), which qemu-img would misread as disk
    // data.
    refuseIf(
        header.getInt(376) != BLOCK_BYTES || header.getInt(380) != 0,
        "its block size must be 1 MiB");
    // Accept a size that is not sector-aligned, because VBoxManage convertfromraw writes such
    // files.
    sizeBytes = header.getLong(368);
    ImageInspector.requireSize(sizeBytes);
    long tableOffset = Integer.toUnsignedLong(header.getInt(340));
    long dataOffset = Integer.toUnsignedLong(header.getInt(344));
    long entryCount = Integer.toUnsignedLong(header.getInt(384));
    refuseIf(entryCount > MAX_ENTRIES, "its block table is too large");
    refuseIf(entryCount < blockCount(), "its block table is too small for the disk");
    refuseIf(
        !reader.containsRange(tableOffset, entryCount * 4),
        "its block table is outside the file, which may be cut off");
    refuseIf(
        tableOffset < SECTOR_BYTES
            || dataOffset < tableOffset + entryCount * 4
            || (tableOffset | dataOffset) % SECTOR_BYTES != 0,
        "its header contains a wrong offset");
    checkTable(tableOffset, dataOffset);
  }

  long sizeBytes() {
    return sizeBytes;
  }

  private long blockCount() {
    return Math.ceilDiv(sizeBytes, BLOCK_BYTES);
  }

  /**
   * Checks that every block in the block table at {@code offset} lies inside the file. Otherwise
   * the missing data of a truncated file would be read as zeros.
   */
  private void checkTable(long offset, long dataOffset) throws IOException, ImageRefusedException {
    ExtentOverlapDetector overlaps = new ExtentOverlapDetector();
    long entriesPerRead = BoundedImageReader.MAX_READ_BYTES / 4;
    for (long first = 0; first < blockCount(); first += entriesPerRead) {
      int count = (int) Math.min(entriesPerRead, blockCount() - first);
      ByteBuffer table = reader.read(offset + first * 4, count * 4, ByteOrder.LITTLE_ENDIAN);
      for (int i = 0; i < count; i++) {
        int entry = table.getInt(i * 4);
        if (entry != UNUSED && entry != ZEROS) {
          long blockOffset = Integer.toUnsignedLong(entry) * BLOCK_BYTES;
          long length = Math.min(BLOCK_BYTES, sizeBytes - (first + i) * BLOCK_BYTES);
          refuseIf(
              !reader.containsRange(dataOffset + blockOffset, length),
              "a block is outside the file, which may be cut off");
          overlaps.claim(blockOffset, length);
        }
      }
    }
  }
}
