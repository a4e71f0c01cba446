package io.sealift.app.trial;

import io.sealift.client.format.ImageFormat;
import io.sealift.client.input.RawDisk;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs the steps of {@code sealift demo}: imports an image, replicates it to the other regions by a
 * rule, imports a changed version, and rolls back. Checks the results by exporting the image and
 * comparing its bytes.
 */
final class DemoScenario {
  private static final String NORTH = "north";
  private static final String SOUTH = "south";
  private static final String WEST = "west";
  private static final String IMAGE_NAME = "web";

  /** The regions of the cluster; the first is the source. */
  static final List<String> REGIONS = List.of(NORTH, SOUTH, WEST);

  private final DemoCommandRunner runner;
  private final Path workDirectory;
  private final PrintWriter out;
  private final List<RawDisk> disks;
  private final List<Export> exports = new ArrayList<>();

  /**
   * Creates the scenario.
   *
   * @param disks the disks of version 1; the demo changes and compares only the first
   */
  DemoScenario(DemoCommandRunner runner, Path workDirectory, PrintWriter out, List<RawDisk> disks) {
    this.disks = List.copyOf(disks);
    this.runner = runner;
    this.workDirectory = workDirectory;
    this.out = out;
  }

  private record NameListing(List<NameJson> names) {}

  /** Records that a version was exported from a region, and matched the imported file. */
  record Export(String region, int version) {}

  /** The transfer statistics of the demo image's second version in one region. */
  record Copy(String region, long bytesTotal, long bytesTransferred) {}

  /** The results, for {@code --json}. */
  record Outcome(long sizeBytes, List<Copy> copies, List<Export> exports) {
    Outcome {
      copies = List.copyOf(copies);
      exports = List.copyOf(exports);
    }
  }

  /**
   * Runs all steps with an image file, which stays unchanged. {@code format} is the value of {@code
   * --format}, if given.
   */
  Outcome run(Path file, Optional<ImageFormat> format)
      throws IOException, InterruptedException, CommandFailure {
    RawDisk firstVersion = disks.get(0);
    Path secondVersion = workDirectory.resolve("week-2.raw");
    Path exported = workDirectory.resolve("exported.raw");

    printHeading("Week 1: a rule brings version 1 to all sites. West uses its own key");
    if (disks.size() > 1) {
      printLine(
          "The image has several disks. This demo compares and changes only the system disk.");
    }
    importDisk(file, format);

    runner.runAndPrint("key", "create", "prod", "--region", WEST);
    runner.runAndPrint(
        "image", "replicate", IMAGE_NAME, "--to", SOUTH + "," + WEST + "=prod", "--keep", "3");

    printHeading(
        "A repeated import changes nothing. This one waits until all sites have the version");
    importDisk(file, format, "--wait");
    exportAndCompare(SOUTH, secondVersion, 1, firstVersion);

    printHeading(
        "Week 2: %s of the disk have changed. One command does the rest"
            .formatted(QuantityFormat.bytes(DemoImage.change(secondVersion))));
    importDisk(secondVersion, format.map(requestedFormat -> ImageFormat.RAW), "--wait");
    VersionJson newest =
        runner
            .runForResult(NameListing.class, "image", "list", IMAGE_NAME)
            .names()
            .get(0)
            .versions()
            .get(0);
    exportAndCompare(WEST, exported, 2, new RawDisk(secondVersion, firstVersion.sizeBytes()));

    printHeading("Version 2 has a bug. A rollback moves no byte");
    runner.runAndPrint("image", "rollback", IMAGE_NAME + ":" + newest.version());
    runner.runAndPrint("image", "list");
    exportAndCompare(WEST, exported, 1, firstVersion);
    Files.delete(exported);
    Files.delete(secondVersion);

    printLine("");
    List<Copy> copies = copies(newest);
    List<Copy> remoteCopies = copies.stream().filter(copy -> !copy.region().equals(NORTH)).toList();
    printLine(
        "Version 2 reached south and west with %s in place of %s."
            .formatted(
                QuantityFormat.bytes(remoteCopies.stream().mapToLong(Copy::bytesTransferred).sum()),
                QuantityFormat.bytes(remoteCopies.stream().mapToLong(Copy::bytesTotal).sum())));
    printLine("Every export was identical to its source.");
    return new Outcome(firstVersion.sizeBytes(), copies, exports);
  }

  private void importDisk(Path file, Optional<ImageFormat> format, String... extraArguments)
      throws CommandFailure {
    List<String> command =
        new ArrayList<>(
            List.of("image", "import", file.toString(), "--name", IMAGE_NAME, "--region", NORTH));
    format.ifPresent(
        requestedFormat -> command.addAll(List.of("--format", requestedFormat.label())));
    command.addAll(List.of(extraArguments));
    runner.runAndPrint(command.toArray(String[]::new));
  }

  private static List<Copy> copies(VersionJson version) {
    return version.regions().stream()
        .map(copy ->
            new Copy(
                copy.region().value(),
                copy.bytesTotal().orElse(0L),
                copy.bytesTransferred().orElse(0L)))
        .toList();
  }

  /**
   * Exports the first disk of the latest version from {@code region}, and fails unless its bytes
   * equal those of {@code source}.
   */
  private void exportAndCompare(String region, Path output, int version, RawDisk source)
      throws IOException, CommandFailure {
    Files.deleteIfExists(output);
    List<String> command =
        new ArrayList<>(
            List.of(
                "image", "export", IMAGE_NAME, "--region", region, "--output", output.toString()));
    if (disks.size() > 1) {
      command.addAll(List.of("--disk", "0"));
    }
    runner.runQuietly(command.toArray(String[]::new));
    // Compare only the disk's bytes: a fixed-size VHD file has an extra footer after them.
    long mismatchOffset = Files.mismatch(source.file(), output);
    if (Files.size(output) != source.sizeBytes()
        || (mismatchOffset >= 0 && mismatchOffset < source.sizeBytes())) {
      throw CommandFailure.failed(
          "the export from region %s differs from its source".formatted(region));
    }
    exports.add(new Export(region, version));
    printLine(
        "An export from %s is identical to the source of version %d.".formatted(region, version));
  }

  private void printHeading(String text) {
    printLine("");
    printLine("# " + text);
  }

  private void printLine(String text) {
    out.println(text);
    out.flush();
  }
}
