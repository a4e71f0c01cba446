package io.sealift.client.volume;

import io.sealift.protocol.api.BootFindings.Firmware;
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

  private FirmwareDetector() {}

  /**
   * Returns the firmware, BIOS or UEFI, that these disks require. Empty if both work, or the
   * partition layout is not recognized.
   *
   * @param disks the first is the system disk
   */
  public static Optional<Firmware> onlyFirmware(List<DiskInspection> disks) {
    DiskInspection system = disks.get(0);
    // An ISO image boots from its own boot catalogue, so its partition table proves nothing.
    if (system.isIso() || system.table().partitions().isEmpty()) {
      return Optional.empty();
    }
    if (hasEsp(system)) {
      return bootsBothWays(system) ? Optional.empty() : Optional.of(Firmware.UEFI);
    }
    return system.loaders().hasBiosLoader()
            && disks.stream().noneMatch(FirmwareDetector::mayHaveEsp)
        ? Optional.of(Firmware.BIOS)
        : Optional.empty();
  }

  /** Whether a system disk has both an EFI system partition and a loader for BIOS. */
  public static boolean bootsBothWays(DiskInspection disk) {
    return !disk.isIso()
        && hasEsp(disk)
        && disk.loaders().hasBiosLoader()
        && !isWindowsGpt(disk.table());
  }

  /**
   * Whether Windows has written this GPT. It boots only by UEFI, although Windows also writes BIOS
   * boot code.
   */
  static boolean isWindowsGpt(PartitionTable table) {
    return table.hasAnyType(Set.of(PartitionTable.MICROSOFT_RESERVED))
        && !table.hasAnyType(Set.of(PartitionTable.BIOS_BOOT))
        && !table.isHybrid();
  }

  /** UEFI starts a loader on any FAT volume, whatever the partition's type says. */
  private static boolean hasEsp(DiskInspection disk) {
    return disk.table().hasAnyType(PartitionTable.ESP) || disk.loaders().hasDefaultEfiLoader();
  }

  private static boolean mayHaveEsp(DiskInspection disk) {
    return hasEsp(disk)
        || disk.table().isDamaged()
        || disk.table().hasAnyType(MAYBE_ESP)
        || disk.hasVolume(VolumeKind.FAT16, VolumeKind.FAT32, VolumeKind.ISO);
  }
}
