package io.sealift.client.format;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import io.sealift.model.SnapshotGeometry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Checks a VMDK's sparse header, embedded descriptor and grain tables. Accepts only a
 * self-contained file, whose descriptor lists no further data files (extents).
 *
 * <p>Header, little-endian: 0 {@code KDMV}, 4 version, 8 flags, 12 capacity, 20 grain size, 28
 * descriptor offset, 36 descriptor size, 44 entries per grain table, 56 grain directory offset (all
 * in sectors), 77 compression. In a file written as a stream, the directory's offset is all ones.
 * Such a file has a second header, the footer, 1,024 bytes before its end.
 */
final class VmdkInspection {
  /** The first bytes of a snapshot file of ESXi on VMFS 5, {@code NAME-delta.vmdk}. */
  static final String VMFS_SPARSE = "COWD";

  /** The first bytes of a snapshot file of ESXi on VMFS 6, {@code NAME-sesparse.vmdk}. */
  static final String SE_SPARSE = "\u00be\u00ba\u00fe\u00ca\0\0\0\0";

  private static final int SECTOR_BYTES = 512;
  private static final int PARENT_RANGE_BYTES = 20 * SECTOR_BYTES;
  private static final int FOOTER_FROM_END = 1_024;
  private static final int FLAG_COMPRESSED = 1 << 16;
  private static final int ENTRIES_PER_TABLE = 512;
  private static final long DIRECTORY_IN_FOOTER = -1L;
  private static final long MAX_CAPACITY_SECTORS = SnapshotGeometry.MAX_SIZE_BYTES / SECTOR_BYTES;
  private static final long MIN_GRAIN_SECTORS = 8;
  private static final long MAX_GRAIN_SECTORS = 1 << 12;
  private static final long MAX_DESCRIPTOR_SECTORS = 2_048;

  private final BoundedImageReader reader;
  private final long capacitySectors;
  private final long grainSectors;
  private final boolean compressed;
  private final DiskImageBombGuard bombGuard;

  VmdkInspection(BoundedImageReader reader) throws IOException, ImageRefusedException {
    this.reader = reader;
    this.bombGuard = new DiskImageBombGuard(reader.size());
    refuseIf(
        reader.hasSignature(0, VMFS_SPARSE) || reader.hasSignature(0, SE_SPARSE),
        "it is an ESXi snapshot, which contains only changes to another disk; join them with"
            + " qemu-img convert -f vmdk -O raw NAME-000001.vmdk DISK.raw");
    refuseIf(
        !reader.hasSignature(0, "KDMV"),
        "it only lists other files; join them with qemu-img convert -f vmdk -O raw FILE DISK.raw");
    refuseIf(reader.size() < SECTOR_BYTES, "the header is cut off");
    ByteBuffer header = reader.read(0, SECTOR_BYTES, ByteOrder.LITTLE_ENDIAN);
    capacitySectors = header.getLong(12);
    grainSectors = header.getLong(20);
    compressed = (header.getInt(8) & FLAG_COMPRESSED) != 0;
    checkHeader(header);
    ByteBuffer directoryHeader = header;
    if (header.getLong(56) == DIRECTORY_IN_FOOTER) {
      directoryHeader = readFooter(header);
    }
    long descriptorOffset = header.getLong(28);
    long descriptorSectors = header.getLong(36);
    refuseIf(descriptorOffset != 1, "its descriptor is not where it should be");
    refuseIf(
        descriptorSectors < 1 || descriptorSectors > MAX_DESCRIPTOR_SECTORS,
        "its descriptor's size is wrong");
    refuseParent();
    VmdkDescriptor.check(
        reader.read(SECTOR_BYTES, (int) descriptorSectors * SECTOR_BYTES, ByteOrder.LITTLE_ENDIAN),
        capacitySectors);
    checkGrains(directoryHeader.getLong(56));
  }

  long sizeBytes() {
    return capacitySectors * SECTOR_BYTES;
  }

  /**
   * Refuses a reference to a parent disk ({@code parentFileNameHint}) in the 20 sectors after the
   * header. Checking only the descriptor is not enough: other VMDK readers search all 20 sectors
   * for that key, even past the descriptor's end.
   */
  private void refuseParent() throws IOException, ImageRefusedException {
    int length = (int) Math.min(PARENT_RANGE_BYTES, reader.size() - SECTOR_BYTES);
    ByteBuffer range = reader.read(SECTOR_BYTES, length, ByteOrder.LITTLE_ENDIAN);
    String text = StandardCharsets.ISO_8859_1.decode(range).toString();
    refuseIf(text.toLowerCase(Locale.ROOT).contains("parentfilenamehint"), "it has a parent");
  }

  private void checkHeader(ByteBuffer header) throws ImageRefusedException {
    refuseIf(header.getInt(4) < 1 || header.getInt(4) > 3, "its version is unknown");
    refuseIf(
        capacitySectors < 1 || capacitySectors > MAX_CAPACITY_SECTORS,
        "the disk's size must be at most 32 TiB");
    refuseIf(
        grainSectors < MIN_GRAIN_SECTORS
            || grainSectors > MAX_GRAIN_SECTORS
            || Long.bitCount(grainSectors) != 1,
        "its grain size is wrong");
    refuseIf(header.getInt(44) != ENTRIES_PER_TABLE, "its grain tables are not of 512 entries");
    int compression = header.getShort(77);
    refuseIf(
        compression < 0 || compression > 1 || (compression == 1) != compressed,
        "its compression is unknown");
  }

  /**
   * Reads the footer, a second copy of the header near the end of a streamed VMDK. Refuses the file
   * if the two differ, because programs that use the footer would see values that were not checked.
   */
  private ByteBuffer readFooter(ByteBuffer header) throws IOException, ImageRefusedException {
    ByteBuffer footer =
        reader.read(reader.size() - FOOTER_FROM_END, SECTOR_BYTES, ByteOrder.LITTLE_ENDIAN);
    refuseIf(
        footer.getInt(0) != header.getInt(0), "its footer is missing; the file may be cut off");
    for (int i = 0; i < SECTOR_BYTES; i++) {
      // The grain directory offsets and the overhead field may differ: a streaming writer knows
      // them only when it writes the footer.
      boolean mayDiffer = i >= 48 && i < 72;
      refuseIf(!mayDiffer && footer.get(i) != header.get(i), "its footer differs from its header");
    }
    return footer;
  }

  private void checkGrains(long directorySector) throws IOException, ImageRefusedException {
    long sectorsPerTable = ENTRIES_PER_TABLE * grainSectors;
    long tableCount = Math.ceilDiv(capacitySectors, sectorsPerTable);
    refuseIf(
        directorySector < 1
            || directorySector > reader.size() / SECTOR_BYTES
            || !reader.containsRange(directorySector * SECTOR_BYTES, tableCount * 4),
        "its grain directory is outside the file, which may be cut off");
    long entriesPerRead = BoundedImageReader.MAX_READ_BYTES / 4;
    for (long first = 0; first < tableCount; first += entriesPerRead) {
      int count = (int) Math.min(entriesPerRead, tableCount - first);
      ByteBuffer directory =
          reader.read(
              directorySector * SECTOR_BYTES + first * 4, count * 4, ByteOrder.LITTLE_ENDIAN);
      for (int i = 0; i < count; i++) {
        long tableSector = Integer.toUnsignedLong(directory.getInt(i * 4));
        if (tableSector != 0) {
          checkTable(tableSector * SECTOR_BYTES, (first + i) * sectorsPerTable);
        }
      }
    }
    bombGuard.requireDistinct();
  }

  /**
   * Checks that each grain (VMDK's unit of allocation) in one grain table lies inside the file.
   *
   * @param offset the table's position in the file, in bytes
   * @param start the position of the table's first grain on the virtual disk, in sectors
   */
  private void checkTable(long offset, long start) throws IOException, ImageRefusedException {
    ByteBuffer table = reader.read(offset, ENTRIES_PER_TABLE * 4, ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < ENTRIES_PER_TABLE; i++) {
      long sector = Integer.toUnsignedLong(table.getInt(i * 4));
      // For a compressed grain, check only its first sector, because its length varies; qemu-img
      // detects truncation.
      long sectors =
          compressed
              ? 1
              : Math.max(1, Math.min(grainSectors, capacitySectors - start - i * grainSectors));
      refuseIf(
          sector > 1 && !reader.containsRange(sector * SECTOR_BYTES, sectors * SECTOR_BYTES),
          "a grain is outside the file, which may be cut off");
      if (sector > 1 && compressed) {
        bombGuard.recordCompressed(sector);
      } else if (sector > 1) {
        bombGuard.recordUncompressed(sectors * SECTOR_BYTES);
      }
    }
  }
}
