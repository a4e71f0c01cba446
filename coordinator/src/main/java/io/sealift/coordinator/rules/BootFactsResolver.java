package io.sealift.coordinator.rules;

import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.BootFindings.Firmware;
import io.sealift.protocol.api.BootFindings.ProcessorFamily;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the boot facts of an import. A value in the request has priority, then that of the
 * previous version. Values detected in the files count only for a first version: a later change
 * reaches all hypervisors, so the user must ask for it.
 */
final class BootFactsResolver {
  private static final String WINDOWS = "Windows";

  private final Traits typed;
  private final BootFindings found;

  /**
   * A new version's boot mode, architecture and platform. The notice tells the user which of them
   * were inherited from the previous version or detected in the files.
   */
  record Resolution(Traits traits, Optional<String> notice) {}

  BootFactsResolver(ImportRequest request) {
    typed = Traits.ofImport(request.platform(), request.architecture(), request.bootMode());
    found = request.findings().orElse(BootFindings.NONE);
  }

  void requireTypedModeFits() {
    Optional<Firmware> only = onlyFirmware(typed);
    if (only.isPresent()
        && typed.bootMode().filter(mode -> !mode.equals(only.get().name())).isPresent()) {
      throw RefusedException.conflict(
          "bootMode",
          "the disk can boot only by %s, because it has %s; use %s"
              .formatted(only.get(), evidence(only.get()), option(only.get())));
    }
  }

  /**
   * Decides the boot facts of a new version. Refuses the import if its files contradict the
   * previous version's boot facts.
   */
  Resolution after(Optional<BootFacts> before) {
    if (before.isEmpty()) {
      return first();
    }
    BootFacts facts = before.get();
    refuse(objection(facts));
    return new Resolution(
        typed.inheriting(facts.traits()),
        facts
            .missingIn(typed)
            .map(names -> "inherited from %s: %s".formatted(facts.version(), names)));
  }

  /**
   * Checks a request that resumes an interrupted import, which has the boot facts {@code running}.
   * Refuses the request if its files contradict them. Returns a notice for the user if facts that
   * the request omits still apply, such as {@code web:7 keeps from its first run: boot mode UEFI}.
   */
  Optional<String> continuing(BootFacts running) {
    refuse(objection(running));
    return running
        .missingIn(typed)
        .map(names -> "%s keeps from its first run: %s".formatted(running.version(), names));
  }

  private Resolution first() {
    refuse(ovaAgainstDisk(typed));
    List<String> recognised = new ArrayList<>();
    Traits traits = typed;
    if (typed.architecture().isEmpty()
        && found.processor().equals(Optional.of(ProcessorFamily.ARM))) {
      traits =
          Traits.ofImport(
              typed.platform(), Optional.of(NextVersionValidator.ARM), typed.bootMode());
      recognised.add("architecture arm64");
    }
    Optional<Firmware> only = onlyFirmware(traits);
    if (typed.bootMode().isEmpty() && only.or(found::ovaFirmware).isPresent()) {
      Firmware firmware = only.or(found::ovaFirmware).orElseThrow();
      traits = traits.withBootMode(Optional.of(firmware.name()));
      if (firmware == Firmware.UEFI) {
        recognised.add(
            "boot mode UEFI, "
                + (only.isPresent()
                    ? "because the disk has " + evidence(firmware)
                    : "as the OVA states"));
      }
    }
    if (typed.bootMode().isEmpty()
        && found.bootsBothWays().orElse(false)
        && traits.bootMode().orElse(Build.DEFAULT_BOOT_MODE).equals(Firmware.BIOS.name())) {
      recognised.add(
          "a disk that boots both ways: BIOS is used, because there is no "
              + option(Firmware.UEFI));
    }
    if (typed.platform().isEmpty() && found.ovaIsWindows().orElse(false)) {
      traits = traits.inheriting(Traits.NONE.withPlatform(Optional.of(WINDOWS)));
      recognised.add("platform Windows, as the OVA states");
    }
    return new Resolution(
        traits,
        recognised.stream().reduce((one, next) -> one + "; " + next).map("recognised "::concat));
  }

  /**
   * Describes how the files contradict a version's boot facts, except for facts that the request
   * states. Empty if they agree.
   */
  Optional<String> objection(BootFacts other) {
    return Stream.of(ofFirmware(other), ofSystem(other))
        .flatMap(Optional::stream)
        .reduce((first, next) -> first + ". Also, " + next);
  }

  private Optional<String> ofFirmware(BootFacts other) {
    if (typed.bootMode().isPresent()) {
      return Optional.empty();
    }
    Traits inherited = typed.inheriting(other.traits());
    String but = "but %s boots by %s".formatted(other.version(), other.firmware());
    return onlyFirmware(inherited)
        .filter(only -> only != other.firmware())
        .map(
            only ->
                "the disk can boot only by %s, %s; to change the boot mode, add %s"
                    .formatted(only, but, option(only)))
        .or(() -> ovaAgainstDisk(inherited))
        .or(
            () ->
                found
                    .ovaFirmware()
                    .filter(stated -> stated != other.firmware())
                    .map(
                        stated ->
                            "the OVA states %s, %s; add %s, or %s"
                                .formatted(stated, but, option(stated), option(other.firmware()))));
  }

  private Optional<String> ovaAgainstDisk(Traits traits) {
    return onlyFirmware(traits)
        .filter(only -> typed.bootMode().isEmpty() && found.ovaFirmware().orElse(only) != only)
        .map(
            only ->
                "the OVA states %s, but its disk can boot only by %s; add %s"
                    .formatted(found.ovaFirmware().orElseThrow(), only, option(only)));
  }

  private Optional<String> ofSystem(BootFacts other) {
    return found
        .ovaIsWindows()
        .filter(isWindows -> typed.platform().isEmpty() && isWindows != other.isWindows())
        .map(isWindows -> isWindows ? WINDOWS : "Linux")
        .map(
            stated ->
                "the OVA states %s, but the platform of %s is %s; to change it, add --platform %1$s"
                    .formatted(
                        stated,
                        other.version(),
                        other.traits().platform().orElse(Build.DEFAULT_PLATFORM)));
  }

  /**
   * Returns the only firmware that can boot the disk, if known. BIOS boot code is ignored for ARM,
   * which has no BIOS.
   */
  private Optional<Firmware> onlyFirmware(Traits traits) {
    return found
        .onlyFirmware()
        .filter(
            only ->
                only == Firmware.UEFI || Traits.defaultBootMode(traits.architecture()).isEmpty());
  }

  private static void refuse(Optional<String> objection) {
    if (objection.isPresent()) {
      throw RefusedException.conflict("name", objection.get());
    }
  }

  private static String evidence(Firmware only) {
    return only == Firmware.UEFI
        ? "an EFI system partition and no usable boot code"
        : "boot code and no EFI system partition";
  }

  private static String option(Firmware firmware) {
    return "--boot-mode " + firmware.name().toLowerCase(Locale.ROOT);
  }
}
