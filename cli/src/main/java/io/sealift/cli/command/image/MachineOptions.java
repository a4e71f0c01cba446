package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of an import that describe the machine which starts from the image. */
final class MachineOptions {
  private static final List<String> FIELDS = List.of("bootMode", "architecture", "platform");

  @Option(
      names = "--boot-mode",
      paramLabel = "bios|uefi",
      description = "Firmware that starts the image.")
  private @Nullable String bootMode;

  @Option(
      names = "--architecture",
      paramLabel = "x86_64|arm64|i386",
      description = "Processor that the image needs.")
  private @Nullable String architecture;

  @Option(
      names = "--platform",
      paramLabel = "NAME",
      description = "Operating system, such as Debian.")
  private @Nullable String platform;

  /** Adds the given options to the request of an import. */
  void addTo(ObjectNode request) throws CommandFailure {
    if (bootMode != null) {
      request.put(
          "bootMode",
          switch (bootMode.toLowerCase(Locale.ROOT)) {
            case "bios" -> "BIOS";
            case "uefi", "efi" -> "UEFI";
            default ->
                throw new CommandFailure(ExitCode.USAGE, "--boot-mode: must be bios or uefi");
          });
    }
    if (architecture != null) {
      request.put(
          "architecture",
          switch (architecture.toLowerCase(Locale.ROOT)) {
            case "x86_64", "amd64" -> "x86_64";
            case "arm64", "aarch64" -> "arm64";
            case "i386" -> "i386";
            default ->
                throw new CommandFailure(
                    ExitCode.USAGE, "--architecture: must be x86_64, arm64 or i386");
          });
    }
    if (platform != null) {
      request.put("platform", platform);
    }
  }

  /** Adds the boot mode that an OVA states, unless the user has chosen one. */
  static void addBootMode(ObjectNode request, String stated, Consumer<String> notes) {
    String chosen = request.path("bootMode").asText(stated);
    request.put("bootMode", chosen);
    if (!chosen.equals(stated)) {
      notes.accept("warning: the OVA states %s, but --boot-mode sets %s".formatted(stated, chosen));
    }
  }

  /** Whether an image has all that a request says about its machine. */
  static boolean fits(JsonNode image, JsonNode request) {
    return FIELDS.stream()
        .filter(request::has)
        .allMatch(field -> request.get(field).equals(image.path(field)));
  }
}
