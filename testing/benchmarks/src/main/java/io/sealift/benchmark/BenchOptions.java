package io.sealift.benchmark;

import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.peer.BaselineCopyTool;
import io.sealift.benchmark.product.UserCommands;
import io.sealift.benchmark.scale.ClusterSize;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the command line. */
final class BenchOptions {
  static final String SCRUB = "scrub";
  static final String DEBIAN = "debian";
  static final String VERSIONS = "versions";
  static final String NBD = "nbd";
  static final String BOOT = "boot";
  private static final String SCALE = "scale";
  private static final String FLEET = "fleet";
  private static final String LARGE_VERSION = "large-version";
  private static final String SEGMENTS = "segments";

  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  /** Where the images are stored. */
  enum StorageMedium {
    MEMORY,
    DISK
  }

  @Option(
      names = "--quick",
      description =
          "Use one image of 1 GiB in memory, and fewer rounds. Takes less than 5 minutes. With"
              + " --only versions, compare with fewer programs, and shorten the outages."
              + " With --only large-version, skip the other programs and the rebuilt disk.")
  boolean quick;

  @Option(names = "--json", paramLabel = "FILE", description = "Write all results to this file.")
  @Nullable Path json;

  @Option(
      names = "--size",
      split = ",",
      paramLabel = "GIB",
      description = "Sizes of the images in GiB, such as 0.25. Default: 1,4.")
  List<Double> sizes = List.of();

  @Option(
      names = "--images",
      paramLabel = "N",
      description =
          "Number of images for --only scale. The agents and the waiting copies grow with it."
              + " Default: 1000000, or 2000 with --quick. Goals are checked from 100000.")
  int images;

  @Option(
      names = "--place",
      split = ",",
      paramLabel = "PLACE",
      description = "Where to store the images: memory, disk. Default: both.")
  List<StorageMedium> places = List.of();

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
      names = "--no-warm-up",
      description = "Skip the warm-ups. The bytes stay the same, but the times become longer.")
  boolean noWarmUp;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "TEXT",
      description =
          "Run only cases with one of these texts in their name, such as job, socat or import, or"
              + " these parts: scrub (a copy beside a scrub), debian (imports and exports of a"
              + " Debian disk), versions (its new versions: bytes, slow links, six sites, outages,"
              + " and AES-GCM without AVX), large-version (weekly updates of 4 GiB of real files,"
              + " as root, in --dir; --size 4,16 adds a larger disk), segments (many almost empty"
              + " segments, with and without delay, as root), nbd (reads from image serve), boot (a"
              + " boot beside a running copy), scale (a large cluster), fleet (30 sites behind NAT,"
              + " as root, and a simulated year). Default: all but large-version, segments, scale"
              + " and fleet.")
  List<String> only = List.of();

  /** Whether to measure a part that a quick run does only on request. */
  boolean wants(String part) {
    return only.isEmpty() ? !quick : only.contains(part);
  }

  /** A large cluster needs much memory, so it is measured only on request. */
  boolean wantsScale() {
    return only.contains(SCALE);
  }

  /** A fleet takes a quarter of an hour, so it is measured only on request. */
  boolean wantsFleet() {
    return only.contains(FLEET);
  }

  /** A large version needs much space, so it is measured only on request. */
  boolean wantsLargeVersion() {
    return only.contains(LARGE_VERSION);
  }

  /** The segments need root and two more sites, so they are measured only on request. */
  boolean wantsSegments() {
    return only.contains(SEGMENTS);
  }

  /** Whether to measure copies or commands with random images. */
  boolean wantsImages() {
    return only.isEmpty()
        || !List.of(DEBIAN, VERSIONS, NBD, BOOT, SCALE, FLEET, LARGE_VERSION, SEGMENTS)
            .containsAll(only);
  }

  /** Whether to measure commands. They are compared with each other, so all of them run. */
  boolean wantsCommands() {
    return Stream.of(UserCommands.STATUS, UserCommands.IMPORT, UserCommands.EXPORT)
        .anyMatch(this::wantsCase);
  }

  /** The sizes of the random images in bytes. They are whole MiB. */
  List<Long> imageSizes() {
    if (sizes.isEmpty()) {
      return quick ? List.of(GIB) : List.of(GIB, 4 * GIB);
    }
    return sizes.stream().map(gib -> MIB * Math.max(1, Math.round(gib * GIB / MIB))).toList();
  }

  /** The size in bytes for a part that measures only one image. */
  long firstSize(long usualBytes) {
    return sizes.isEmpty() ? usualBytes : imageSizes().get(0);
  }

  /** The sizes in bytes that {@code --size} has after its first one. */
  List<Long> furtherSizes() {
    return sizes.isEmpty() ? List.of() : imageSizes().subList(1, sizes.size());
  }

  ClusterSize clusterSize() {
    if (images > 0) {
      return new ClusterSize(images);
    }
    return quick ? ClusterSize.QUICK : ClusterSize.FULL;
  }

  /** Whether to measure images in this place. A quick run uses only one place. */
  boolean wants(StorageMedium place) {
    return places.isEmpty() ? !quick || place == StorageMedium.MEMORY : places.contains(place);
  }

  /** Returns the programs to compare with. */
  List<BaselineCopyTool> peers() {
    return Arrays.stream(BaselineCopyTool.values())
        .filter(peer -> wantsCase(peer.label()))
        .toList();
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
