package io.sealift.cli.command.image;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportRequestBuilder;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that set an image's boot mode, architecture and platform. */
final class BootOptions {

  @Option(
      names = "--boot-mode",
      paramLabel = "bios|uefi",
      description =
          "Firmware that starts the image. By default, that of the version before. A first version"
              + " gets uefi if its disk can boot only by UEFI, or if its OVA says so.")
  private @Nullable String bootMode;

  @Option(
      names = "--architecture",
      paramLabel = "x86_64|arm64|i386",
      description =
          "Processor that the image needs. By default, that of the version before, or x86_64.")
  private @Nullable String architecture;

  @Option(
      names = "--platform",
      paramLabel = "NAME",
      description =
          "Operating system, such as Debian or Windows. By default, that of the version before.")
  private @Nullable String platform;

  /** Adds the boot options that the user has set to an import request. */
  ImportRequestBuilder addTo(ImportRequestBuilder request) throws CommandFailure {
    if (bootMode != null) {
      request.bootMode(
          Optional.of(
              switch (bootMode.toLowerCase(Locale.ROOT)) {
                case "bios" -> "BIOS";
                case "uefi", "efi" -> "UEFI";
                default -> throw CommandFailure.usage("--boot-mode: must be bios or uefi");
              }));
    }
    if (architecture != null) {
      request.architecture(
          Optional.of(
              switch (architecture.toLowerCase(Locale.ROOT)) {
                case "x86_64", "amd64" -> "x86_64";
                case "arm64", "aarch64" -> "arm64";
                case "i386" -> "i386";
                default ->
                    throw CommandFailure.usage("--architecture: must be x86_64, arm64 or i386");
              }));
    }
    return request.platform(Optional.ofNullable(platform));
  }

  /**
   * Returns a copy of {@code build} in which the user's options override the boot mode,
   * architecture and platform.
   */
  Build applyTo(Build build) throws CommandFailure {
    ImportRequestBuilder overrides = addTo(ImportRequestBuilder.builder());
    return new Build(
        build.digest(),
        overrides.bootMode().or(build::bootMode),
        overrides.architecture().or(build::architecture),
        overrides.platform().or(build::platform));
  }

  /**
   * Adds the boot facts detected in the files to the request. Warns if {@code --boot-mode}
   * overrides an OVA's firmware.
   */
  static ImportRequest withFindings(
      ImportRequest request, BootFindings findings, UserMessages messages) {
    Optional<String> ovaFirmware = findings.ovaFirmware().map(Enum::name);
    if (ovaFirmware.isPresent()
        && request.bootMode().isPresent()
        && !ovaFirmware.equals(request.bootMode())) {
      messages.warn(
          "the OVA states %s, but --boot-mode sets %s"
              .formatted(ovaFirmware.get(), request.bootMode().get()));
    }
    return request.withFindings(
        findings.equals(BootFindings.NONE) ? Optional.empty() : Optional.of(findings));
  }
}
