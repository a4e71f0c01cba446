package io.sealift.protocol.api;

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
 */
public record BootFindings(
    Optional<Firmware> onlyFirmware,
    Optional<Boolean> bootsBothWays,
    Optional<Firmware> ovaFirmware,
    Optional<Boolean> ovaIsWindows) {
  public static final BootFindings NONE =
      new BootFindings(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /** The boot modes that can be detected in an imported file. */
  public enum Firmware {
    BIOS,
    UEFI
  }
}
