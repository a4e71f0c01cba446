package io.sealift.benchmark;

import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.peer.Peer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the command line. */
final class BenchOptions {
  static final String VERSIONS = "versions";

  /** Where the images are stored. */
  enum Place {
    MEMORY,
    DISK
  }

  @Option(
      names = "--quick",
      description =
          "Use one image of 1 GiB in memory, and fewer rounds. Takes less than 5" + " minutes.")
  boolean quick;

  @Option(
      names = "--size",
      split = ",",
      paramLabel = "GIB",
      description = "Sizes of the images in GiB. Default: 1,4.")
  List<Integer> sizes = List.of();

  @Option(
      names = "--place",
      split = ",",
      paramLabel = "PLACE",
      description = "Where to store the images: memory, disk. Default: both.")
  List<Place> places = List.of();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory on the disk to measure. Default: the current one.")
  Path directory = Path.of("");

  @Option(
      names = "--memory-dir",
      paramLabel = "DIR",
      description = "Directory in a memory file system. Default: /dev/shm.")
  Path memoryDirectory = Path.of("/dev/shm");

  @Option(
      names = "--debian-disks",
      paramLabel = "DIR",
      description =
          "Keep the Debian disks in this directory for the next run. Default: delete them.")
  @Nullable Path debianDisks;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Number of measured rounds. Default: 5, or 3 with --quick. Slow cases run only in some of"
              + " them.")
  int rounds;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "TEXT",
      description =
          "Run only cases with one of these texts in their name. versions: only new versions of a"
              + " Debian disk. Default: all.")
  List<String> only = List.of();

  /** Whether to measure a part that a quick run does only on request. */
  boolean wants(String part) {
    return only.isEmpty() ? !quick : only.contains(part);
  }

  boolean wantsImages() {
    return only.isEmpty() || !only.equals(List.of(VERSIONS));
  }

  /** Whether to measure images in this place. A quick run uses only one place. */
  boolean wants(Place place) {
    return places.isEmpty() ? !quick || place == Place.MEMORY : places.contains(place);
  }

  /** Returns the programs to compare with. */
  List<Peer> peers() {
    return Arrays.stream(Peer.values()).filter(peer -> wantsCase(peer.label())).toList();
  }

  List<Case> chosen(List<Case> cases) {
    return cases.stream().filter(each -> wantsCase(each.name())).toList();
  }

  boolean wantsCase(String name) {
    return only.isEmpty()
        || only.stream()
            .anyMatch(
                text -> name.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)));
  }
}
