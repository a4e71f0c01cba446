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

  private static final String PROTECTIVE_MBR_TYPE = "ee";
  private static final String GPT_SIGNATURE = "EFI PART";
  private static final int BOOT_CODE_BYTES = 440;
  private static final int FIRST_ENTRY_OFFSET = 446;
  private static final int ENTRY_BYTES = 16;
  private static final int SIGNATURE_OFFSET = 510;
  private static final int GPT_HEADER_BYTES = 92;
  private static final int GPT_ENTRY_BYTES = 128;

  /**
   * An entry of the table.
   *
   * @param type in hexadecimal, in the order of the bytes on the disk
   */
  record Partition(int number, String type, long offset, long sizeBytes) {}

  static PartitionTable read(BoundedImageReader disk) throws IOException, ImageRefusedException {
    List<Partition> primary = readMbr(disk);
    long mbrEnd =
        primary.stream()
            .filter(partition -> !partition.type.equals(PROTECTIVE_MBR_TYPE))
            .mapToLong(partition -> partition.offset + partition.sizeBytes)
            .max()
            .orElse(0);
    if (primary.stream().noneMatch(partition -> partition.type.equals(PROTECTIVE_MBR_TYPE))) {
      return new PartitionTable(primary, mbrEnd, false, Optional.empty());
    }
    int sectorBytes = disk.hasSignature(SECTOR_BYTES, GPT_SIGNATURE) ? SECTOR_BYTES : 4096;
    // The header names the sector of its backup, which is the last one of the disk.
    long lastSector =
        disk.hasSignature(sectorBytes, GPT_SIGNATURE)
            ? disk.readPadded(sectorBytes, sectorBytes).getLong(32)
            : 0;
    long gptEnd =
        lastSector < 0 || lastSector >= Long.MAX_VALUE / sectorBytes
            ? Long.MAX_VALUE
            : (lastSector + 1) * sectorBytes;
    Optional<List<Partition>> entries = readGpt(disk, sectorBytes);
    Optional<String> damage = Optional.empty();
    if (entries.isEmpty()) {
      damage = Optional.of("its GPT is damaged");
    } else if (gptEnd <= disk.size() && !disk.hasSignature(gptEnd - sectorBytes, GPT_SIGNATURE)) {
      damage =
          Optional.of("its backup GPT is missing, so the disk's end may not have been written");
    }
    return new PartitionTable(
        entries.orElse(List.of()), Math.max(mbrEnd, gptEnd), primary.size() > 1, damage);
  }

  boolean hasAnyType(Set<String> types) {
    return partitions.stream().anyMatch(partition -> types.contains(partition.type));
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
    return disk.hasSignature(SIGNATURE_OFFSET, "U\u00aa");
  }

  static boolean hasBootCode(BoundedImageReader disk) throws IOException, ImageRefusedException {
    return hasBootSector(disk)
        && !disk.readPadded(0, BOOT_CODE_BYTES).equals(ByteBuffer.allocate(BOOT_CODE_BYTES));
  }

  private static List<Partition> readMbr(BoundedImageReader disk)
      throws IOException, ImageRefusedException {
    if (!hasBootSector(disk)) {
      return List.of();
    }
    ByteBuffer mbr = disk.readPadded(0, SECTOR_BYTES);
    List<Partition> partitions = new ArrayList<>();
    for (int entryOffset = FIRST_ENTRY_OFFSET;
        entryOffset < SIGNATURE_OFFSET;
        entryOffset += ENTRY_BYTES) {
      if ((mbr.get(entryOffset) & 0x7f) != 0) {
        // An invalid boot flag: this may be a file system's boot sector, which has the same
        // signature as an MBR.
        return List.of();
      }
      if (mbr.get(entryOffset + 4) != 0 && mbr.getInt(entryOffset + 12) != 0) {
        partitions.add(
            new Partition(
                (entryOffset - FIRST_ENTRY_OFFSET) / ENTRY_BYTES + 1,
                HexFormat.of().toHexDigits(mbr.get(entryOffset + 4)),
                Integer.toUnsignedLong(mbr.getInt(entryOffset + 8)) * SECTOR_BYTES,
                Integer.toUnsignedLong(mbr.getInt(entryOffset + 12)) * SECTOR_BYTES));
      }
    }
    return partitions;
  }

  private static Optional<List<Partition>> readGpt(BoundedImageReader disk, int sectorBytes)
      throws IOException, ImageRefusedException {
    ByteBuffer header = disk.readPadded(sectorBytes, sectorBytes);
    int headerBytes = header.getInt(12);
    int headerChecksum = header.getInt(16);
    long entriesSector = header.getLong(72);
    int count = header.getInt(80);
    int entryBytes = header.getInt(84);
    if (!disk.hasSignature(sectorBytes, GPT_SIGNATURE)
        || headerBytes < GPT_HEADER_BYTES
        || headerBytes > sectorBytes
        || checksum(header.putInt(16, 0), headerBytes) != headerChecksum
        || entriesSector < 2
        || entriesSector > disk.size() / sectorBytes
        || entryBytes < GPT_ENTRY_BYTES
        || count < 1
        || count > BoundedImageReader.MAX_READ_BYTES / entryBytes) {
      return Optional.empty();
    }
    ByteBuffer entries = disk.readPadded(entriesSector * sectorBytes, count * entryBytes);
    if (checksum(entries, entries.limit()) != header.getInt(88)) {
      return Optional.empty();
    }
    List<Partition> partitions = new ArrayList<>();
    for (int entryOffset = 0; entryOffset < entries.limit(); entryOffset += entryBytes) {
      if (entries.getLong(entryOffset) != 0) {
        byte[] type = new byte[16];
        entries.get(entryOffset, type);
        long firstSector = entries.getLong(entryOffset + 32);
        partitions.add(
            new Partition(
                entryOffset / entryBytes + 1,
                HexFormat.of().formatHex(type),
                firstSector * sectorBytes,
                (entries.getLong(entryOffset + 40) - firstSector + 1) * sectorBytes));
      }
    }
    return Optional.of(partitions);
  }

  private static int checksum(ByteBuffer bytes, int length) {
    CRC32 crc = new CRC32();
    crc.update(bytes.slice(0, length));
    return (int) crc.getValue();
  }
}
