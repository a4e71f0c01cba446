package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.BootFindings.Firmware;
import io.sealift.protocol.api.BootFindings.ProcessorFamily;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.DiskCheck;
import io.sealift.protocol.api.DiskLayout;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides the boot facts of an import. A value in the request has priority, then that of the
 * previous version. Values detected in the files count only for a first version: a later change
 * reaches all hypervisors, so the user must ask for it.
 */
final class BootFactsResolver {
  private static final String WINDOWS = "Windows";

  private final ImportRequest request;
  private final Traits requested;
  private final BootFindings findings;

  /**
   * A new version's boot mode, architecture and platform. The notice tells the user which of them
   * were inherited from the previous version or detected in the files.
   */
  record Resolution(Traits traits, Optional<String> notice) {}

  BootFactsResolver(ImportRequest request) {
    this.request = request;
    requested = Traits.ofImport(request.platform(), request.architecture(), request.bootMode());
    findings = request.findings().orElse(BootFindings.NONE);
  }

  /**
   * Refuses a boot mode that the disk contradicts, unless the version before was allowed the same.
   */
  void requireCompatibleBootMode(Optional<BootFacts> previous) {
    boolean wasAllowed =
        previous
            .filter(facts ->
                requested.bootMode().equals(facts.traits().bootMode())
                    && hasSame(BootFindings::onlyFirmware, facts))
            .isPresent();
    Optional<Firmware> requiredFirmware = wasAllowed ? Optional.empty() : onlyFirmware(requested);
    if (requiredFirmware.isPresent()
        && requested
            .bootMode()
            .filter(mode -> !mode.equals(requiredFirmware.get().name()))
            .isPresent()) {
      throw RefusedException.conflict(
          "bootMode",
          "the disk can boot only by %s, because it has %s; use %s, or add %s"
              .formatted(
                  requiredFirmware.get(),
                  evidence(requiredFirmware.get()),
                  bootModeOption(requiredFirmware.get()),
                  DiskCheck.FIRMWARE.option()));
    }
  }

  /**
   * Decides the boot facts of a new version. Refuses the import if its files contradict the
   * previous version's boot facts.
   */
  Resolution resolve(Optional<BootFacts> previous) {
    if (previous.isEmpty()) {
      return resolveFirstVersion();
    }
    BootFacts facts = previous.get();
    refuseIfPresent(findConflict(facts));
    return new Resolution(
        requested.inheriting(facts.traits()),
        Stream.of(
                facts
                    .missingIn(requested)
                    .map(names -> "inherited from %s: %s".formatted(facts.version(), names)),
                platformMismatch(facts).filter(any -> facts.layout().isEmpty()))
            .flatMap(Optional::stream)
            .reduce((left, right) -> left + "; " + right));
  }

  /**
   * Checks a request that resumes an interrupted import, which has the boot facts {@code running}.
   * Refuses the request if its files contradict them. Returns a notice for the user if facts that
   * the request omits still apply, such as {@code web:7 keeps from its first run: boot mode UEFI}.
   */
  Optional<String> checkResumedImport(BootFacts running) {
    refuseIfPresent(findConflict(running));
    return running
        .missingIn(requested)
        .map(names -> "%s keeps from its first run: %s".formatted(running.version(), names));
  }

  private Resolution resolveFirstVersion() {
    refuseIfPresent(ovaDiskConflict(requested));
    List<String> recognised = new ArrayList<>();
    Traits traits = requested;
    if (requested.architecture().isEmpty()
        && findings.processor().equals(Optional.of(ProcessorFamily.ARM))) {
      traits =
          Traits.ofImport(
              requested.platform(), Optional.of(NextVersionValidator.ARM), requested.bootMode());
      recognised.add("architecture arm64");
    }
    Optional<Firmware> requiredFirmware = onlyFirmware(traits);
    if (requested.bootMode().isEmpty() && requiredFirmware.or(findings::ovaFirmware).isPresent()) {
      Firmware firmware = requiredFirmware.or(findings::ovaFirmware).orElseThrow();
      traits = traits.withBootMode(Optional.of(firmware.name()));
      if (firmware == Firmware.UEFI) {
        recognised.add(
            "boot mode UEFI, "
                + (requiredFirmware.isPresent()
                    ? "because the disk has " + evidence(firmware)
                    : "as the OVA states"));
      }
    }
    if (requested.bootMode().isEmpty()
        && findings.bootsBothWays()
        && traits.bootMode().orElse(Build.DEFAULT_BOOT_MODE).equals(Firmware.BIOS.name())) {
      recognised.add(
          "a disk that boots both ways: BIOS is used, because there is no "
              + bootModeOption(Firmware.UEFI));
    }
    if (requested.platform().isEmpty() && isWindows(findings).orElse(false)) {
      traits = traits.inheriting(Traits.NONE.withPlatform(Optional.of(WINDOWS)));
      recognised.add("platform Windows, as " + platformEvidence());
    }
    return new Resolution(
        traits,
        recognised.stream()
            .reduce((left, right) -> left + "; " + right)
            .map("recognised "::concat));
  }

  /**
   * Describes how the files contradict a version's boot facts, except for facts that the request
   * states. Empty if they agree.
   */
  Optional<String> findConflict(BootFacts other) {
    return Stream.of(firmwareConflict(other), platformConflict(other))
        .flatMap(Optional::stream)
        .reduce((left, right) -> left + ". Also, " + right);
  }

  private Optional<String> firmwareConflict(BootFacts other) {
    if (requested.bootMode().isPresent()) {
      return Optional.empty();
    }
    Traits inherited = requested.inheriting(other.traits());
    String contrast = "but %s boots by %s".formatted(other.version(), other.firmware());
    return onlyFirmware(inherited)
        .filter(requiredFirmware ->
            requiredFirmware != other.firmware() && !hasSame(BootFindings::onlyFirmware, other))
        .map(requiredFirmware ->
            "the disk can boot only by %s, %s; to change the boot mode, add %s"
                .formatted(requiredFirmware, contrast, bootModeOption(requiredFirmware)))
        .or(() ->
            ovaDiskConflict(inherited).filter(any -> !hasSame(BootFindings::ovaFirmware, other)))
        .or(() ->
            findings
                .ovaFirmware()
                .filter(stated ->
                    stated != other.firmware() && !hasSame(BootFindings::ovaFirmware, other))
                .map(stated ->
                    "the OVA states %s, %s; add %s, or %s"
                        .formatted(
                            stated,
                            contrast,
                            bootModeOption(stated),
                            bootModeOption(other.firmware()))));
  }

  private Optional<String> ovaDiskConflict(Traits traits) {
    return onlyFirmware(traits)
        .filter(requiredFirmware ->
            requested.bootMode().isEmpty()
                && findings.ovaFirmware().orElse(requiredFirmware) != requiredFirmware)
        .map(requiredFirmware ->
            "the OVA states %s, but its disk can boot only by %s; add %s"
                .formatted(
                    findings.ovaFirmware().orElseThrow(),
                    requiredFirmware,
                    bootModeOption(requiredFirmware)));
  }

  /**
   * Releases before 0.3.0 did not recognize Windows by its disk, so after their versions, only an
   * OVA's statement is a conflict.
   */
  private Optional<String> platformConflict(BootFacts other) {
    return platformMismatch(other)
        .filter(any -> other.layout().isPresent() || findings.ovaIsWindows().isPresent());
  }

  private Optional<String> platformMismatch(BootFacts other) {
    return isWindows(findings)
        .filter(isWindows -> requested.platform().isEmpty() && isWindows != other.isWindows())
        .filter(any -> !hasSame(BootFactsResolver::isWindows, other))
        .map(isWindows -> isWindows ? WINDOWS : "Linux")
        .map(platform ->
            "%s %s, but the platform of %s is %s; to change it, add --platform %2$s"
                .formatted(
                    platformEvidence(),
                    platform,
                    other.version(),
                    other.traits().platform().orElse(Build.DEFAULT_PLATFORM)));
  }

  private static Optional<Boolean> isWindows(BootFindings findings) {
    return findings.ovaIsWindows().or(() -> findings.layout().flatMap(DiskLayout::isWindows));
  }

  private String platformEvidence() {
    return findings.ovaIsWindows().isPresent() ? "the OVA states" : "the disk shows";
  }

  /**
   * Whether a version had the same finding. Its boot facts are then the user's answer to that
   * finding.
   */
  private boolean hasSame(Function<BootFindings, Optional<?>> finding, BootFacts other) {
    return other.traits().findings().map(finding).equals(Optional.of(finding.apply(findings)));
  }

  /**
   * Returns the only firmware that can boot the disk, if known. BIOS boot code is ignored for ARM,
   * which has no BIOS.
   */
  private Optional<Firmware> onlyFirmware(Traits traits) {
    return findings
        .onlyFirmware()
        .filter(any -> !request.allows(DiskCheck.FIRMWARE) || traits.bootMode().isEmpty())
        .filter(requiredFirmware ->
            requiredFirmware == Firmware.UEFI
                || Traits.defaultBootMode(traits.architecture()).isEmpty());
  }

  private static void refuseIfPresent(Optional<String> conflict) {
    if (conflict.isPresent()) {
      throw RefusedException.conflict("name", conflict.get());
    }
  }

  private static String evidence(Firmware requiredFirmware) {
    return requiredFirmware == Firmware.UEFI
        ? "an EFI system partition and no usable boot code"
        : "boot code and no EFI system partition";
  }

  private static String bootModeOption(Firmware firmware) {
    return "--boot-mode " + firmware.name().toLowerCase(Locale.ROOT);
  }
}
