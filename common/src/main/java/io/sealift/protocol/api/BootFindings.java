package io.sealift.protocol.api;

import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * The firmware and operating system that the importing client detected in its files. The
 * coordinator cannot read disks, so it checks an import's boot facts only against these values.
 *
 * @param onlyFirmware the only firmware that can boot the system disk; absent if the disk boots
 *     both ways, or is not understood
 * @param bootsBothWays true if the system disk boots by BIOS and by UEFI
 * @param ovaFirmware the firmware that an OVA states
 * @param ovaIsWindows whether an OVA states Windows or Linux; absent for other systems
 * @param content the kind of the first disk. Without it, only its size is compared with the version
 *     before
 * @param processor the processor that the disk's boot loader needs; absent if it is unknown
 * @param layout the volumes, boot loaders and defects; absent if the client has not inspected them
 */
@RecordBuilder
public record BootFindings(
    Optional<Firmware> onlyFirmware,
    @JsonFlag boolean bootsBothWays,
    Optional<Firmware> ovaFirmware,
    Optional<Boolean> ovaIsWindows,
    Optional<DiskContent> content,
    Optional<ProcessorFamily> processor,
    Optional<DiskLayout> layout)
    implements BootFindingsBuilder.With {
  public static final BootFindings NONE = BootFindingsBuilder.builder().build();

  /** The boot modes that can be detected in an imported file. */
  public enum Firmware {
    BIOS,
    UEFI
  }

  /** The kind of a disk, as its partition table and signatures show it. */
  public enum DiskContent {
    /** A boot loader, and a partition or file system with data. */
    SYSTEM,
    /** A file system or volume, but no system that boots. */
    DATA,
    /** The image of a CD or DVD. */
    ISO,
    /** Only zeros, or bytes without a known signature. */
    UNKNOWN
  }

  /** Processors that cannot run each other's programs. */
  public enum ProcessorFamily {
    X86,
    ARM
  }
}
