package io.sealift.client.format;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Checks a VHD's footer and, for a dynamic disk, its header and block table. Refuses differencing
 * disks.
 *
 * <p>Footer, last 512 bytes, big-endian: 0 {@code conectix}, 12 version, 16 offset of the header,
 * 48 size, 60 type (2 fixed, 3 dynamic, 4 differencing), 64 checksum. Header: 0 {@code cxsparse},
 * 16 table offset, 28 table entries, 32 block size, 36 checksum, 40 parent.
 */
final class VhdInspection {
  private static final int FOOTER_BYTES = 512;
  private static final int HEADER_BYTES = 1_024;
  private static final int VERSION = 0x0001_0000;
  private static final int FIXED = 2;
  private static final int DYNAMIC = 3;
  private static final int SECTOR_BYTES = 512;
  private static final int MAX_BLOCK_BYTES = 256 << 20;
  private static final int UNUSED = -1;

  private final BoundedImageReader reader;
  private final long sizeBytes;

  VhdInspection(BoundedImageReader reader) throws IOException, ImageRefusedException {
    this.reader = reader;
    refuseIf(reader.size() < FOOTER_BYTES, "the file is shorter than a footer");
    ByteBuffer footer =
        reader.read(reader.size() - FOOTER_BYTES, FOOTER_BYTES, ByteOrder.BIG_ENDIAN);
    refuseIf(
        !reader.hasSignature(reader.size() - FOOTER_BYTES, "conectix"),
        "it has no footer at its end");
    refuseIf(!checksumMatches(footer, 64), "the footer's checksum is wrong");
    refuseIf(footer.getInt(12) != VERSION, "its version is unknown");
    sizeBytes = footer.getLong(48);
    int type = footer.getInt(60);
    refuseIf(
        type != FIXED && type != DYNAMIC,
        "only fixed and dynamic disks can be imported, not differencing disks");
    refuseIf(sizeBytes < 1 || sizeBytes % SECTOR_BYTES != 0, "the disk's size is wrong");
    // Only a dynamic VHD may start with a copy of its footer. Refuse a mismatch, because other
    // programs would read the file differently.
    refuseIf((type == DYNAMIC) != isDynamic(reader), "its footer and the start of the file differ");
    if (type == FIXED) {
      refuseIf(reader.size() - FOOTER_BYTES < sizeBytes, "the file is shorter than the disk");
    } else {
      checkFooterCopy(footer);
      checkDynamic(footer.getLong(16));
    }
  }

  /**
   * Whether the VHD is dynamic: such a file starts with a copy of its footer instead of disk data.
   */
  static boolean isDynamic(BoundedImageReader reader) throws IOException, ImageRefusedException {
    return reader.hasSignature(0, "conectix");
  }

  long sizeBytes() {
    return sizeBytes;
  }

  private void checkFooterCopy(ByteBuffer footer) throws IOException, ImageRefusedException {
    ByteBuffer copy = reader.read(0, FOOTER_BYTES, ByteOrder.BIG_ENDIAN);
    refuseIf(
        copy.getLong(16) != footer.getLong(16)
            || copy.getLong(48) != footer.getLong(48)
            || copy.getInt(60) != footer.getInt(60),
        "its footer differs from the copy at its start");
  }

  private void checkDynamic(long headerOffset) throws IOException, ImageRefusedException {
    refuseIf(
        !reader.containsRange(headerOffset, HEADER_BYTES)
            || !reader.hasSignature(headerOffset, "cxsparse"),
        "its header is missing");
    ByteBuffer header = reader.read(headerOffset, HEADER_BYTES, ByteOrder.BIG_ENDIAN);
    refuseIf(!checksumMatches(header, 36), "the header's checksum is wrong");
    refuseIf(header.getLong(40) != 0 || header.getLong(48) != 0, "it has a parent");
    long tableOffset = header.getLong(16);
    long entryCount = Integer.toUnsignedLong(header.getInt(28));
    long blockBytes = Integer.toUnsignedLong(header.getInt(32));
    refuseIf(
        blockBytes < SECTOR_BYTES || blockBytes > MAX_BLOCK_BYTES || Long.bitCount(blockBytes) != 1,
        "its block size is wrong");
    refuseIf(
        !reader.containsRange(tableOffset, entryCount * 4),
        "its block table is outside the file, which may be cut off");
    refuseIf(
        Math.ceilDiv(sizeBytes, blockBytes) > entryCount,
        "its block table is too small for the disk");
    checkTable(tableOffset, entryCount, blockBytes);
  }

  private void checkTable(long offset, long entryCount, long blockBytes)
      throws IOException, ImageRefusedException {
    long entriesPerRead = BoundedImageReader.MAX_READ_BYTES / 4;
    long bitmapBytes = Math.ceilDiv(blockBytes / SECTOR_BYTES / 8, SECTOR_BYTES) * SECTOR_BYTES;
    DiskImageBombGuard bombGuard = new DiskImageBombGuard(reader.size());
    for (long first = 0; first < entryCount; first += entriesPerRead) {
      int count = (int) Math.min(entriesPerRead, entryCount - first);
      ByteBuffer table = reader.read(offset + first * 4, count * 4, ByteOrder.BIG_ENDIAN);
      for (int i = 0; i < count; i++) {
        int sector = table.getInt(i * 4);
        long blockOffset = Integer.toUnsignedLong(sector) * SECTOR_BYTES;
        refuseIf(
            sector != UNUSED && !reader.containsRange(blockOffset, bitmapBytes + blockBytes),
            "a block is outside the file, which may be cut off");
        bombGuard.recordUncompressed(sector == UNUSED ? 0 : blockBytes);
      }
    }
    bombGuard.requireDistinct();
  }

  /** The checksum is the one's complement of the sum of all bytes except its own. */
  private static boolean checksumMatches(ByteBuffer bytes, int checksumOffset) {
    int sum = 0;
    for (int i = 0; i < bytes.limit(); i++) {
      if (i < checksumOffset || i >= checksumOffset + 4) {
        sum += bytes.get(i) & 0xff;
      }
    }
    return ~sum == bytes.getInt(checksumOffset);
  }
}
