package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.protocol.api.BootFindings.ProcessorFamily;
import io.sealift.protocol.message.TextSanitizer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The boot loaders of a disk, as the firmware of a new VM finds them. Such a VM has no boot
 * entries, so UEFI starts only the default path (UEFI specification, 3.5.1.1).
 *
 * @param hasBiosLoader whether the MBR has code, and the code's next stage exists as far as that is
 *     known
 * @param biosProblem says why the MBR's code cannot boot, if the disk seems meant to boot that way
 * @param efiPrograms the processor of each EFI program by its path
 */
record BootLoaders(
    boolean hasBiosLoader,
    Optional<String> biosProblem,
    boolean hasGrubCode,
    Map<String, ProcessorFamily> efiPrograms) {
  private static final int SECTOR_BYTES = PartitionTable.SECTOR_BYTES;
  private static final int EFI_APPLICATION = 10;
  private static final int MAX_FAT_VOLUMES = 4;
  private static final int MAX_SECTIONS = 32;

  /** The machine types of the PE format, which EFI programs have. */
  private static final Map<Integer, ProcessorFamily> PE_MACHINE_TYPES =
      Map.of(0x14c, ProcessorFamily.X86, 0x8664, ProcessorFamily.X86, 0xaa64, ProcessorFamily.ARM);

  /** The start of the code that parted writes into each new MBR. */
  private static final String PARTED_CODE =
      "\u00fa\u00b8\0\u0010\u008e\u00d0\u00bc\0\u00b0\u00b8\0\0";

  /**
   * GRUB 2 keeps the sector of its next stage here. GRUB Legacy has its version, 3.2, at byte 62.
   */
  private static final int GRUB_CORE_SECTOR = 92;

  /**
   * The alternative MBR of SYSLINUX has a partition's number here, and needs no active partition.
   */
  private static final int SYSLINUX_PARTITION = 439;

  static BootLoaders read(BoundedImageReader disk, PartitionTable table, List<Volume> volumes)
      throws IOException, ImageRefusedException {
    Map<String, ProcessorFamily> programs = new LinkedHashMap<>();
    for (Volume volume : volumes.stream().filter(Volume::isFat).limit(MAX_FAT_VOLUMES).toList()) {
      for (FatVolume.Entry file : FatVolume.read(volume.reader()).files()) {
        processorOf(file.start(), file.sizeBytes())
            .ifPresent(processor -> programs.put(file.path(), processor));
      }
    }
    String code = disk.readText(0, SECTOR_BYTES);
    if (!PartitionTable.hasBootCode(disk)) {
      return new BootLoaders(false, Optional.empty(), false, programs);
    }
    if (code.contains("GRUB \0")) {
      long core = disk.readPadded(GRUB_CORE_SECTOR, Long.BYTES).getLong() * SECTOR_BYTES;
      boolean hasCore =
          code.startsWith("\3\2", 62) || disk.slice(core, SECTOR_BYTES).countDataBytes() > 0;
      return new BootLoaders(
          hasCore,
          hasCore
              ? Optional.empty()
              : Optional.of("GRUB's core image is missing; run grub-install again"),
          true,
          programs);
    }
    // The MBRs of parted, Windows and SYSLINUX only start the boot sector of the active partition.
    if (!code.startsWith(PARTED_CODE) && !code.contains("Missing operating system")) {
      return new BootLoaders(true, Optional.empty(), false, programs);
    }
    boolean ignoresActive =
        code.charAt(SYSLINUX_PARTITION) != 0 && !code.contains("Invalid partition table");
    Optional<String> problem = Optional.empty();
    for (PartitionTable.Partition partition : table.partitions()) {
      BoundedImageReader sector = disk.slice(partition.offset(), SECTOR_BYTES);
      String text = sector.readText(0, SECTOR_BYTES);
      boolean hasLoader =
          PartitionTable.hasBootCode(sector) && !text.contains("not a bootable disk");
      if (hasLoader && (partition.isActive() || ignoresActive)) {
        return new BootLoaders(true, Optional.empty(), false, programs);
      } else if (partition.isActive()) {
        problem =
            Optional.of(
                "the active partition %d has no boot loader; install one, for example with grub-install"
                    .formatted(partition.number()));
      } else if (hasLoader && problem.isEmpty() && !VolumeKind.NTFS.matches(sector)) {
        problem =
            Optional.of(
                "partition %d is not marked as active; run 'sfdisk --activate DISK %1$d'"
                    .formatted(partition.number()));
      }
    }
    return new BootLoaders(false, problem, false, programs);
  }

  /**
   * Returns the processor of a whole EFI program. A program starts with "MZ", and has the offset of
   * its PE header at byte 60. That header has: 4 machine, 6 sections, 20 size of the rest, 92
   * subsystem. Each section has 40 bytes, with 16 size and 20 offset.
   */
  private static Optional<ProcessorFamily> processorOf(BoundedImageReader file, long sizeBytes)
      throws IOException, ImageRefusedException {
    long offset = file.readPadded(60, Integer.BYTES).getInt();
    ByteBuffer header = file.readPadded(offset, 94);
    boolean isProgram =
        file.hasSignature(0, "MZ")
            && header.getInt(0) == 0x4550
            && header.getChar(92) == EFI_APPLICATION;
    for (int index = 0; isProgram && index < Math.min(header.getChar(6), MAX_SECTIONS); index++) {
      ByteBuffer section = file.readPadded(offset + 24 + header.getChar(20) + 40L * index, 24);
      isProgram =
          section.getInt(16) == 0 || (long) section.getInt(16) + section.getInt(20) <= sizeBytes;
    }
    return isProgram
        ? Optional.ofNullable(PE_MACHINE_TYPES.get((int) header.getChar(4)))
        : Optional.empty();
  }

  /** Whether 64-bit UEFI finds a loader without a boot entry. */
  boolean hasDefaultEfiLoader() {
    return efiPrograms.keySet().stream()
        .anyMatch(path -> path.matches("(?i)EFI/BOOT/BOOT(X64|AA64)\\.EFI"));
  }

  /** Returns the processor if all loaders need the same one. */
  Optional<ProcessorFamily> processor() {
    Set<ProcessorFamily> processors = new HashSet<>(efiPrograms.values());
    if (hasGrubCode) {
      processors.add(ProcessorFamily.X86);
    }
    return processors.size() == 1 ? processors.stream().findFirst() : Optional.empty();
  }

  /** Says why a new VM finds none of the EFI programs, with the cure. */
  Optional<String> efiProblem() {
    if (hasDefaultEfiLoader()) {
      return Optional.empty();
    }
    String defaultPath =
        processor().equals(Optional.of(ProcessorFamily.ARM))
            ? "EFI/BOOT/BOOTAA64.EFI"
            : "EFI/BOOT/BOOTX64.EFI";
    return efiPrograms.keySet().stream()
        .min(Comparator.comparing(path -> !path.matches("(?i)EFI/.*")))
        .map(path ->
            "it starts only %s, but the loader is %s; install a 64-bit loader there, for example with 'grub-install --removable'"
                .formatted(defaultPath, TextSanitizer.of(path)));
  }
}
