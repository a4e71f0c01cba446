package io.sealift.client.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads a raw disk's minimum size from its MBR or GPT, to detect truncated files. See the UEFI
 * specification, chapter 5.
 */
final class PartitionTableReader {
  private static final int SECTOR_BYTES = 512;
  private static final int FIRST_ENTRY = 446;
  private static final int ENTRY_BYTES = 16;
  private static final int SIGNATURE = 510;
  private static final byte PROTECTIVE = (byte) 0xee;
  private static final int BACKUP_SECTOR = 32;

  private PartitionTableReader() {}

  /**
   * Returns the minimum disk size in bytes that the partition table requires, or 0 if there is no
   * MBR or GPT.
   */
  static long diskBytes(BoundedImageReader disk) throws IOException, ImageRefusedException {
    if (!disk.has(SIGNATURE, "U\u00aa")) {
      return 0;
    }
    ByteBuffer mbr = disk.read(0, SECTOR_BYTES, ByteOrder.LITTLE_ENDIAN);
    long bytes = 0;
    for (int entry = FIRST_ENTRY; entry < SIGNATURE; entry += ENTRY_BYTES) {
      if ((mbr.get(entry) & 0x7f) != 0) {
        // An invalid boot flag: this may be a file system's boot sector, which has the same
        // signature as an MBR.
        return 0;
      }
      long sectors = Integer.toUnsignedLong(mbr.getInt(entry + 12));
      if (mbr.get(entry + 4) == PROTECTIVE) {
        bytes = Math.max(bytes, gptBytes(disk));
      } else if (mbr.get(entry + 4) != 0 && sectors > 0) {
        bytes =
            Math.max(
                bytes, (Integer.toUnsignedLong(mbr.getInt(entry + 8)) + sectors) * SECTOR_BYTES);
      }
    }
    return bytes;
  }

  /**
   * Returns the disk size that the GPT header implies: its backup header is in the disk's last
   * sector.
   */
  private static long gptBytes(BoundedImageReader disk) throws IOException, ImageRefusedException {
    for (int sector : new int[] {SECTOR_BYTES, 4096}) {
      if (disk.has(sector, "EFI PART")) {
        long last =
            disk.read(sector + BACKUP_SECTOR, Long.BYTES, ByteOrder.LITTLE_ENDIAN).getLong();
        return last < 0 || last >= Long.MAX_VALUE / sector ? Long.MAX_VALUE : (last + 1) * sector;
      }
    }
    return 0;
  }
}
