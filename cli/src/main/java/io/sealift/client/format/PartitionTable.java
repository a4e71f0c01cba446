package io.sealift.client.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * A disk's MBR or GPT. See the UEFI specification, chapter 5.
 *
 * @param partitions empty if the disk has no table, or a damaged one
 * @param diskBytes the smallest disk that the table fits on
 * @param isHybrid whether the MBR lists partitions beside a GPT
 * @param damage describes a GPT that is not whole
 */
record PartitionTable(
    List<Partition> partitions, long diskBytes, boolean isHybrid, Optional<String> damage) {
  static final int SECTOR_BYTES = 512;

  /** The GPT partition type "BIOS boot", 21686148-6449-6E6F-744E-656564454649. */
  static final String BIOS_BOOT = "4861682149646f6e744e656564454649";

  /** The types of an EFI system partition; in a GPT, C12A7328-F81F-11D2-BA4B-00A0C93EC93B. */
  static final Set<String> ESP = Set.of("ef", "28732ac11ff8d211ba4b00a0c93ec93b");

  private static final String PROTECTIVE = "ee";
  private static final String GPT_MARK = "EFI PART";
  private static final int CODE_BYTES = 440;
  private static final int FIRST_ENTRY = 446;
  private static final int ENTRY_BYTES = 16;
  private static final int SIGNATURE = 510;
  private static final int GPT_HEADER_BYTES = 92;
  private static final int GPT_ENTRY_BYTES = 128;

  /**
   * An entry of the table.
   *
   * @param type in hexadecimal, in the order of the bytes on the disk
   */
  record Partition(int number, String type, long offset, long sizeBytes) {}

  static PartitionTable read(BoundedImageReader disk) throws IOException, ImageRefusedException {
    List<Partition> primary = mbr(disk);
    long bytes =
        primary.stream()
            .filter(each -> !each.type.equals(PROTECTIVE))
            .mapToLong(each -> each.offset + each.sizeBytes)
            .max()
            .orElse(0);
    if (primary.stream().noneMatch(each -> each.type.equals(PROTECTIVE))) {
      return new PartitionTable(primary, bytes, false, Optional.empty());
    }
    int sector = disk.has(SECTOR_BYTES, GPT_MARK) ? SECTOR_BYTES : 4096;
    // The header names the sector of its backup, which is the last one of the disk.
    long last = disk.has(sector, GPT_MARK) ? disk.fields(sector, sector).getLong(32) : 0;
    long end = last < 0 || last >= Long.MAX_VALUE / sector ? Long.MAX_VALUE : (last + 1) * sector;
    Optional<List<Partition>> entries = gpt(disk, sector);
    Optional<String> damage = Optional.empty();
    if (entries.isEmpty()) {
      damage = Optional.of("its GPT is damaged");
    } else if (end <= disk.size() && !disk.has(end - sector, GPT_MARK)) {
      damage =
          Optional.of("its backup GPT is missing, so the disk's end may not have been written");
    }
    return new PartitionTable(
        entries.orElse(List.of()), Math.max(bytes, end), primary.size() > 1, damage);
  }

  boolean has(Set<String> types) {
    return partitions.stream().anyMatch(each -> types.contains(each.type));
  }

  /** Describes how the disk is shorter than this table says, if it is. */
  Optional<String> truncation(BoundedImageReader disk) {
    return diskBytes > disk.size()
        ? Optional.of(
            "the disk has %d bytes, but its partition table needs %d"
                .formatted(disk.size(), diskBytes))
        : Optional.empty();
  }

  static boolean hasBootSector(BoundedImageReader disk) throws IOException, ImageRefusedException {
    return disk.has(SIGNATURE, "U\u00aa");
  }

  static boolean hasBootCode(BoundedImageReader disk) throws IOException, ImageRefusedException {
    return hasBootSector(disk)
        && !disk.fields(0, CODE_BYTES).equals(ByteBuffer.allocate(CODE_BYTES));
  }

  private static List<Partition> mbr(BoundedImageReader disk)
      throws IOException, ImageRefusedException {
    if (!hasBootSector(disk)) {
      return List.of();
    }
    ByteBuffer mbr = disk.fields(0, SECTOR_BYTES);
    List<Partition> found = new ArrayList<>();
    for (int at = FIRST_ENTRY; at < SIGNATURE; at += ENTRY_BYTES) {
      if ((mbr.get(at) & 0x7f) != 0) {
        // An invalid boot flag: this may be a file system's boot sector, which has the same
        // signature as an MBR.
        return List.of();
      }
      if (mbr.get(at + 4) != 0 && mbr.getInt(at + 12) != 0) {
        found.add(
            new Partition(
                (at - FIRST_ENTRY) / ENTRY_BYTES + 1,
                HexFormat.of().toHexDigits(mbr.get(at + 4)),
                Integer.toUnsignedLong(mbr.getInt(at + 8)) * SECTOR_BYTES,
                Integer.toUnsignedLong(mbr.getInt(at + 12)) * SECTOR_BYTES));
      }
    }
    return found;
  }

  private static Optional<List<Partition>> gpt(BoundedImageReader disk, int sector)
      throws IOException, ImageRefusedException {
    ByteBuffer header = disk.fields(sector, sector);
    int headerBytes = header.getInt(12);
    int headerSum = header.getInt(16);
    long start = header.getLong(72);
    int count = header.getInt(80);
    int entryBytes = header.getInt(84);
    if (!disk.has(sector, GPT_MARK)
        || headerBytes < GPT_HEADER_BYTES
        || headerBytes > sector
        || checksum(header.putInt(16, 0), headerBytes) != headerSum
        || start < 2
        || start > disk.size() / sector
        || entryBytes < GPT_ENTRY_BYTES
        || count < 1
        || count > BoundedImageReader.MAX_READ / entryBytes) {
      return Optional.empty();
    }
    ByteBuffer entries = disk.fields(start * sector, count * entryBytes);
    if (checksum(entries, entries.limit()) != header.getInt(88)) {
      return Optional.empty();
    }
    List<Partition> found = new ArrayList<>();
    for (int at = 0; at < entries.limit(); at += entryBytes) {
      if (entries.getLong(at) != 0) {
        byte[] type = new byte[16];
        entries.get(at, type);
        long first = entries.getLong(at + 32);
        found.add(
            new Partition(
                at / entryBytes + 1,
                HexFormat.of().formatHex(type),
                first * sector,
                (entries.getLong(at + 40) - first + 1) * sector));
      }
    }
    return Optional.of(found);
  }

  private static int checksum(ByteBuffer bytes, int length) {
    CRC32 sum = new CRC32();
    sum.update(bytes.slice(0, length));
    return (int) sum.getValue();
  }
}
