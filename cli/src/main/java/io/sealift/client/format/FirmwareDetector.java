package io.sealift.client.format;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.protocol.api.BootFindings.Firmware;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Detects from partition tables and boot sectors whether an image needs BIOS or UEFI. Reports
 * nothing when in doubt, because a wrong guess could make the coordinator refuse the import. See
 * the UEFI specification, chapter 5.
 */
public final class FirmwareDetector {
  /**
   * Partition types that may serve as an EFI system partition: FAT and extended partitions of an
   * MBR, and "basic data" of a GPT.
   */
  private static final Set<String> MAYBE_ESP =
      Set.of(
          "01", "04", "06", "0b", "0c", "0e", "05", "0f", "85", "a2a0d0ebe5b9334487c068b6b72699c7");

  /** The GPT partition type "Microsoft reserved", E3C9E316-0B5C-4DB8-817D-F92DF00215AE. */
  private static final String GPT_MICROSOFT_RESERVED = "16e3c9e35c0bb84d817df92df00215ae";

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
      BoundedImageReader systemDisk = BoundedImageReader.of(disks.get(0));
      PartitionLayout layout = layoutOf(systemDisk);
      if (layout == PartitionLayout.WINDOWS_GPT
          || (layout == PartitionLayout.WITH_ESP && !PartitionTable.hasBootCode(systemDisk))) {
        return Optional.of(Firmware.UEFI);
      }
      if (layout != PartitionLayout.WITHOUT_ESP || !PartitionTable.hasBootCode(systemDisk)) {
        return Optional.empty();
      }
      for (FileDisk.SparseFile disk : disks.subList(1, disks.size())) {
        PartitionLayout dataDiskLayout = layoutOf(BoundedImageReader.of(disk));
        if (dataDiskLayout != PartitionLayout.NONE
            && dataDiskLayout != PartitionLayout.WITHOUT_ESP) {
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
      BoundedImageReader systemDisk = BoundedImageReader.of(disk);
      return layoutOf(systemDisk) == PartitionLayout.WITH_ESP
          && PartitionTable.hasBootCode(systemDisk);
    } catch (ImageRefusedException outsideOfTheDisk) {
      return false;
    }
  }

  private static PartitionLayout layoutOf(BoundedImageReader disk)
      throws IOException, ImageRefusedException {
    if (!PartitionTable.hasBootSector(disk)) {
      return PartitionLayout.NONE;
    }
    PartitionTable table = PartitionTable.read(disk);
    // An ISO image boots from its own boot catalogue, so its partition table proves nothing.
    if (table.partitions().isEmpty() || VolumeKind.ISO.matches(disk)) {
      return PartitionLayout.IN_DOUBT;
    }
    if (table.hasAnyType(PartitionTable.ESP)) {
      return table.hasAnyType(Set.of(GPT_MICROSOFT_RESERVED))
              && !table.hasAnyType(Set.of(PartitionTable.BIOS_BOOT))
              && !table.isHybrid()
          ? PartitionLayout.WINDOWS_GPT
          : PartitionLayout.WITH_ESP;
    }
    return table.hasAnyType(MAYBE_ESP) ? PartitionLayout.IN_DOUBT : PartitionLayout.WITHOUT_ESP;
  }
}
