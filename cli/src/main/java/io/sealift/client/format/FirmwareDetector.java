package io.sealift.client.format;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.protocol.api.BootFindings.Firmware;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * Detects from partition tables and boot sectors whether an image needs BIOS or UEFI. Reports
 * nothing when in doubt, because a wrong guess could make the coordinator refuse the import. See
 * the UEFI specification, chapter 5.
 */
public final class FirmwareDetector {
  private static final int SECTOR_BYTES = 512;
  private static final int CODE_BYTES = 440;
  private static final int FIRST_ENTRY = 446;
  private static final int ENTRY_BYTES = 16;
  private static final int SIGNATURE = 510;
  private static final int ISO_MARK = 32_769;
  private static final int MBR_PROTECTIVE = 0xee;
  private static final int MBR_ESP = 0xef;

  /**
   * MBR partition types that may serve as an EFI system partition: FAT, and extended partitions,
   * which may contain FAT.
   */
  private static final Set<Integer> MBR_MAYBE_ESP =
      Set.of(0x01, 0x04, 0x06, 0x0b, 0x0c, 0x0e, 0x05, 0x0f, 0x85);

  private static final int GPT_HEADER_BYTES = 92;
  private static final int GPT_ENTRY_BYTES = 128;

  /**
   * The GPT type of an EFI system partition, C12A7328-F81F-11D2-BA4B-00A0C93EC93B, in the order of
   * the bytes on the disk.
   */
  private static final String GPT_ESP = "28732ac11ff8d211ba4b00a0c93ec93b";

  /**
   * The GPT partition type "basic data". Such a partition might hold a FAT file system, and so
   * serve as an EFI system partition (ESP).
   */
  private static final String GPT_MAYBE_ESP = "a2a0d0ebe5b9334487c068b6b72699c7";

  /** The GPT partition type "Microsoft reserved", E3C9E316-0B5C-4DB8-817D-F92DF00215AE. */
  private static final String GPT_MICROSOFT = "16e3c9e35c0bb84d817df92df00215ae";

  /** The GPT partition type "BIOS boot", 21686148-6449-6E6F-744E-656564454649. */
  private static final String GPT_BIOS_BOOT = "4861682149646f6e744e656564454649";

  /**
   * Classifies a disk's partition table by whether UEFI can boot it. ESP stands for EFI system
   * partition.
   */
  private enum PartitionLayout {
    NONE,
    WITHOUT_ESP,
    IN_DOUBT,
    WITH_ESP,
    /**
     * A Windows GPT disk with an EFI system partition. It boots only by UEFI, although Windows also
     * writes BIOS boot code to it.
     */
    WINDOWS_GPT
  }

  private FirmwareDetector() {}

  /**
   * Returns the firmware, BIOS or UEFI, that these disks require. Empty if both work, or the
   * partition layout is not recognized.
   *
   * @param disks raw disks; the first is the system disk
   */
  public static Optional<Firmware> onlyFirmware(List<? extends FileDisk.SparseFile> disks)
      throws IOException {
    try {
      BoundedImageReader system = BoundedImageReader.of(disks.get(0));
      PartitionLayout table = table(system);
      if (table == PartitionLayout.WINDOWS_GPT
          || (table == PartitionLayout.WITH_ESP && !hasCode(system))) {
        return Optional.of(Firmware.UEFI);
      }
      if (table != PartitionLayout.WITHOUT_ESP || !hasCode(system)) {
        return Optional.empty();
      }
      for (FileDisk.SparseFile disk : disks.subList(1, disks.size())) {
        PartitionLayout other = table(BoundedImageReader.of(disk));
        if (other != PartitionLayout.NONE && other != PartitionLayout.WITHOUT_ESP) {
          return Optional.empty();
        }
      }
      return Optional.of(Firmware.BIOS);
    } catch (ImageRefusedException outsideOfTheDisk) {
      return Optional.empty();
    }
  }

  /**
   * Whether a raw system disk has both an EFI system partition and BIOS boot code, and so boots
   * with either firmware. False if its partition table cannot be parsed.
   */
  public static boolean bootsBothWays(FileDisk.SparseFile disk) throws IOException {
    try {
      BoundedImageReader system = BoundedImageReader.of(disk);
      return table(system) == PartitionLayout.WITH_ESP && hasCode(system);
    } catch (ImageRefusedException outsideOfTheDisk) {
      return false;
    }
  }

  private static boolean hasCode(BoundedImageReader disk)
      throws IOException, ImageRefusedException {
    return !read(disk, 0, CODE_BYTES).equals(ByteBuffer.allocate(CODE_BYTES));
  }

  private static PartitionLayout table(BoundedImageReader disk)
      throws IOException, ImageRefusedException {
    if (!disk.has(SIGNATURE, "U\u00aa")) {
      return PartitionLayout.NONE;
    }
    if (disk.has(ISO_MARK, "CD001")) {
      // An ISO image boots from its own boot catalogue, so its partition table proves nothing.
      return PartitionLayout.IN_DOUBT;
    }
    ByteBuffer mbr = read(disk, 0, SECTOR_BYTES);
    Set<Integer> types = new HashSet<>();
    for (int entry = FIRST_ENTRY; entry < SIGNATURE; entry += ENTRY_BYTES) {
      if ((mbr.get(entry) & 0x7f) != 0) {
        // An invalid boot flag: this may be a file system's boot sector, which has the same
        // signature as an MBR.
        return PartitionLayout.IN_DOUBT;
      }
      if (mbr.get(entry + 4) != 0 && mbr.getInt(entry + 12) != 0) {
        types.add(mbr.get(entry + 4) & 0xff);
      }
    }
    if (types.contains(MBR_PROTECTIVE)) {
      boolean isHybrid = types.size() > 1;
      return gpt(disk, disk.has(SECTOR_BYTES, "EFI PART") ? SECTOR_BYTES : 4096, isHybrid);
    }
    if (types.contains(MBR_ESP)) {
      return PartitionLayout.WITH_ESP;
    }
    return types.isEmpty() || types.stream().anyMatch(MBR_MAYBE_ESP::contains)
        ? PartitionLayout.IN_DOUBT
        : PartitionLayout.WITHOUT_ESP;
  }

  private static PartitionLayout gpt(BoundedImageReader disk, int sector, boolean isHybrid)
      throws IOException, ImageRefusedException {
    ByteBuffer header = read(disk, sector, sector);
    int headerBytes = header.getInt(12);
    int headerSum = header.getInt(16);
    long start = header.getLong(72);
    int count = header.getInt(80);
    int entryBytes = header.getInt(84);
    if (!disk.has(sector, "EFI PART")
        || headerBytes < GPT_HEADER_BYTES
        || headerBytes > sector
        || checksum(header.putInt(16, 0), headerBytes) != headerSum
        || start < 2
        || start > disk.size() / sector
        || entryBytes < GPT_ENTRY_BYTES
        || count < 1
        || count > BoundedImageReader.MAX_READ / entryBytes) {
      return PartitionLayout.IN_DOUBT;
    }
    ByteBuffer entries = read(disk, start * sector, count * entryBytes);
    if (checksum(entries, entries.limit()) != header.getInt(88)) {
      return PartitionLayout.IN_DOUBT;
    }
    Set<String> types = new HashSet<>();
    for (int at = 0; at < entries.limit(); at += entryBytes) {
      byte[] type = new byte[16];
      entries.get(at, type);
      types.add(HexFormat.of().formatHex(type));
    }
    if (types.contains(GPT_ESP)) {
      return types.contains(GPT_MICROSOFT) && !types.contains(GPT_BIOS_BOOT) && !isHybrid
          ? PartitionLayout.WINDOWS_GPT
          : PartitionLayout.WITH_ESP;
    }
    return types.contains(GPT_MAYBE_ESP) ? PartitionLayout.IN_DOUBT : PartitionLayout.WITHOUT_ESP;
  }

  private static int checksum(ByteBuffer bytes, int length) {
    CRC32 sum = new CRC32();
    sum.update(bytes.slice(0, length));
    return (int) sum.getValue();
  }

  private static ByteBuffer read(BoundedImageReader disk, long offset, int length)
      throws IOException, ImageRefusedException {
    return disk.read(offset, length, ByteOrder.LITTLE_ENDIAN);
  }
}
