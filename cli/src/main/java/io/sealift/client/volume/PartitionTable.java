package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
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
 * @param isDamaged whether the disk has a GPT that cannot be read
 * @param hasBackup whether the backup GPT is where the GPT says; empty without a readable GPT
 * @param sectorBytes the sector size for which the table was written
 */
record PartitionTable(
    List<Partition> partitions,
    long diskBytes,
    boolean isHybrid,
    boolean isDamaged,
    Optional<Boolean> hasBackup,
    int sectorBytes) {
  static final int SECTOR_BYTES = 512;

  /** The GPT partition type "BIOS boot", 21686148-6449-6E6F-744E-656564454649. */
  static final String BIOS_BOOT = "4861682149646f6e744e656564454649";

  /** The types of an EFI system partition; in a GPT, C12A7328-F81F-11D2-BA4B-00A0C93EC93B. */
  static final Set<String> ESP = Set.of("ef", "28732ac11ff8d211ba4b00a0c93ec93b");

  /** The MBR types of a partition that contains logical partitions. */
  static final Set<String> EXTENDED = Set.of("05", "0f", "85");

  /** The GPT partition type "Microsoft reserved", E3C9E316-0B5C-4DB8-817D-F92DF00215AE. */
  static final String MICROSOFT_RESERVED = "16e3c9e35c0bb84d817df92df00215ae";

  private static final int MAX_PARTITIONS = 32;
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
   * @param isActive whether an MBR marks it as the partition to boot
   */
  record Partition(int number, String type, long offset, long sizeBytes, boolean isActive) {}

  static PartitionTable read(BoundedImageReader disk) throws IOException, ImageRefusedException {
    List<Partition> primary = readMbr(disk);
    long mbrEnd =
        primary.stream()
            .filter(partition -> !partition.type.equals(PROTECTIVE_MBR_TYPE))
            .mapToLong(partition -> partition.offset + partition.sizeBytes)
            .max()
            .orElse(0);
    if (primary.stream().noneMatch(partition -> partition.type.equals(PROTECTIVE_MBR_TYPE))) {
      return new PartitionTable(
          withLogicalPartitions(disk, primary),
          mbrEnd,
          false,
          false,
          Optional.empty(),
          SECTOR_BYTES);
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
    boolean hasBackup =
        gptEnd > 2L * sectorBytes && disk.hasSignature(gptEnd - sectorBytes, GPT_SIGNATURE);
    return new PartitionTable(
        entries.orElse(List.of()).stream().limit(MAX_PARTITIONS).toList(),
        Math.max(mbrEnd, gptEnd),
        primary.size() > 1,
        entries.isEmpty(),
        entries.map(any -> hasBackup),
        sectorBytes);
  }

  /**
   * Follows the chain of boot records in the extended partition. Each lists one logical partition,
   * and the next record.
   */
  private static List<Partition> withLogicalPartitions(
      BoundedImageReader disk, List<Partition> primary) throws IOException, ImageRefusedException {
    List<Partition> partitions = new ArrayList<>(primary);
    Optional<Long> first = firstExtended(primary);
    Optional<Long> next = first;
    for (int number = 5; next.isPresent() && number <= MAX_PARTITIONS; number++) {
      long offset = next.get();
      List<Partition> entries = readMbr(disk.slice(offset, SECTOR_BYTES));
      if (!entries.isEmpty() && !EXTENDED.contains(entries.get(0).type)) {
        Partition entry = entries.get(0);
        partitions.add(
            new Partition(
                number, entry.type, offset + entry.offset, entry.sizeBytes, entry.isActive));
      }
      next =
          firstExtended(entries)
              .map(distance -> first.orElseThrow() + distance)
              .filter(later -> later != offset);
    }
    return partitions;
  }

  private static Optional<Long> firstExtended(List<Partition> entries) {
    return entries.stream()
        .filter(entry -> EXTENDED.contains(entry.type))
        .map(Partition::offset)
        .findFirst();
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
                Integer.toUnsignedLong(mbr.getInt(entryOffset + 12)) * SECTOR_BYTES,
                mbr.get(entryOffset) != 0));
      }
    }
    return List.copyOf(partitions);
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
                (entries.getLong(entryOffset + 40) - firstSector + 1) * sectorBytes,
                false));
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
