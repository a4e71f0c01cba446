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
  private static final String NAME = "web";

  /** The regions of the cluster; the first is the source. */
  static final List<String> REGIONS = List.of(NORTH, SOUTH, WEST);

  private final DemoCommandRunner line;
  private final Path work;
  private final PrintWriter story;
  private final List<RawDisk> disks;
  private final List<Export> exports = new ArrayList<>();

  /**
   * Creates the scenario.
   *
   * @param disks the disks of version 1; the demo changes and compares only the first
   */
  DemoScenario(DemoCommandRunner line, Path work, PrintWriter story, List<RawDisk> disks) {
    this.disks = List.copyOf(disks);
    this.line = line;
    this.work = work;
    this.story = story;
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
  Outcome play(Path file, Optional<ImageFormat> format)
      throws IOException, InterruptedException, CommandFailure {
    RawDisk first = disks.get(0);
    Path second = work.resolve("week-2.raw");
    Path exported = work.resolve("exported.raw");

    heading("Week 1: import version 1");
    if (disks.size() > 1) {
      say("The image has several disks. This demo compares and changes only the system disk.");
    }
    importDisk(file, format);

    heading("A rule brings each version to all sites. West uses its own key");
    line.show("key", "create", "prod", "--region", WEST);
    line.show("image", "replicate", NAME, "--to", SOUTH + "," + WEST + "=prod", "--keep", "3");

    heading("A repeated import changes nothing. This one waits until all sites have the version");
    importDisk(file, format, "--wait");
    export(SOUTH, second, 1, first);

    heading(
        "Week 2: %s of the disk have changed. One command does the rest"
            .formatted(QuantityFormat.bytes(DemoImage.change(second))));
    importDisk(second, format.map(stated -> ImageFormat.RAW), "--wait");
    VersionJson newest =
        line.ask(NameListing.class, "image", "list", NAME).names().get(0).versions().get(0);
    export(WEST, exported, 2, new RawDisk(second, first.sizeBytes()));

    heading("Version 2 has a bug. A rollback moves no byte");
    line.show("image", "rollback", NAME + ":" + newest.version());
    line.show("image", "list");
    export(WEST, exported, 1, first);
    Files.delete(exported);
    Files.delete(second);

    say("");
    List<Copy> copies = copies(newest);
    List<Copy> sent = copies.stream().filter(copy -> !copy.region().equals(NORTH)).toList();
    say(
        "Version 2 reached south and west with %s in place of %s."
            .formatted(
                QuantityFormat.bytes(sent.stream().mapToLong(Copy::bytesTransferred).sum()),
                QuantityFormat.bytes(sent.stream().mapToLong(Copy::bytesTotal).sum())));
    say("Every export was identical to its source.");
    return new Outcome(first.sizeBytes(), copies, exports);
  }

  private void importDisk(Path file, Optional<ImageFormat> format, String... more)
      throws CommandFailure {
    List<String> command =
        new ArrayList<>(
            List.of("image", "import", file.toString(), "--name", NAME, "--region", NORTH));
    format.ifPresent(stated -> command.addAll(List.of("--format", stated.label())));
    command.addAll(List.of(more));
    line.show(command.toArray(String[]::new));
  }

  private static List<Copy> copies(VersionJson version) {
    return version.regions().stream()
        .map(
            copy ->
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
  private void export(String region, Path output, int version, RawDisk source)
      throws IOException, CommandFailure {
    Files.deleteIfExists(output);
    List<String> command =
        new ArrayList<>(
            List.of("image", "export", NAME, "--region", region, "--output", output.toString()));
    if (disks.size() > 1) {
      command.addAll(List.of("--disk", "0"));
    }
    line.runQuietly(command.toArray(String[]::new));
    // Compare only the disk's bytes: a fixed-size VHD file has an extra footer after them.
    long differs = Files.mismatch(source.file(), output);
    if (Files.size(output) != source.sizeBytes()
        || (differs >= 0 && differs < source.sizeBytes())) {
      throw CommandFailure.failed(
          "the export from region %s differs from its source".formatted(region));
    }
    exports.add(new Export(region, version));
    say("An export from %s is identical to the source of version %d.".formatted(region, version));
  }

  private void heading(String text) {
    say("");
    say("# " + text);
  }

  private void say(String text) {
    story.println(text);
    story.flush();
  }
}
