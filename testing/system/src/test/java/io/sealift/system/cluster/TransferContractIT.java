package io.sealift.system.cluster;

import static io.sealift.system.cluster.SparseDisk.BLOCK;
import static io.sealift.system.cluster.SparseDisk.PAGE;
import static io.sealift.system.cluster.SparseDisk.SEGMENT;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.sealift.system.harness.JvmCluster;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * For the same pair of disks and the same mode, copy, import and export deliver the same bytes.
 * Each sends only what its receiver lacks, and as much as the copy within 10 %. The exception is an
 * export in the mode compact, which gets whole blocks in place of a patch. A relay counts the bytes
 * at the block port, so the test knows nothing about the messages.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransferContractIT {
  private static final int MIB = 1 << 20;
  private static final int TOLERANCE_PERCENT = 10;

  /** The data of the test disks shrinks to less than this share. */
  private static final double COMPRESSED = 0.4;

  private final Path work;
  private final JvmCluster cluster;
  private final ClusterClient client;
  private final Terminal terminal;
  private final Map<String, String> intactImages = new HashMap<>();
  private int names;

  /**
   * Two versions of a disk.
   *
   * @param isDamaged whether the first block of the older version is destroyed where it is kept
   * @param newBlocks the bytes of the blocks that the older version does not have at their offset
   * @param newPages the bytes of the pages that the older version has nowhere
   */
  record Pair(
      String name,
      SparseDisk older,
      SparseDisk newer,
      boolean isDamaged,
      long newBlocks,
      long newPages) {
    long dataBytes() {
      return newer.extents().stream().mapToLong(SparseDisk.Extent::length).sum();
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /** The bytes of one transfer: those that crossed the block port, and those that the user sees. */
  private record Sent(long crossed, long reported) {}

  TransferContractIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.cluster = JvmCluster.with().olderVersions().relays().open(work.resolve("cluster"));
    this.client = cluster.client();
    this.terminal = cluster.terminal(work);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  /** Seven segments have no equal block. The equal data comes after them. */
  private static Pair changedStart() {
    SparseDisk older = SparseDisk.empty(7 * SEGMENT + 4 * MIB).with(7 * SEGMENT, 4 * MIB, 1);
    SparseDisk newer = older;
    for (int segment = 0; segment < 7; segment++) {
      older = older.with(segment * SEGMENT, BLOCK, 10 + segment);
      newer = newer.with(segment * SEGMENT, BLOCK, 20 + segment);
    }
    return new Pair("changed start", older, newer, false, 7 * BLOCK, 7 * BLOCK);
  }

  /** The data moves into another segment, and by three pages against the blocks. */
  private static Pair movedPages() {
    SparseDisk empty = SparseDisk.empty(SEGMENT + 8 * MIB);
    SparseDisk newer =
        empty
            .with(SEGMENT, 3 * PAGE, 30)
            .with(SEGMENT + 3 * PAGE, 4 * MIB, 2)
            .with(SEGMENT + 3 * PAGE + 4 * MIB, 2 * MIB - 3 * PAGE, 31);
    return new Pair("moved pages", empty.with(MIB, 4 * MIB, 2), newer, false, 6 * MIB, 2 * MIB);
  }

  /** The older version ends inside a block. The newer one has a further segment of an odd size. */
  private static Pair larger() {
    SparseDisk older = SparseDisk.empty(4 * MIB + 2 * PAGE).with(0, 4 * MIB + 2 * PAGE, 3);
    SparseDisk newer =
        SparseDisk.empty(SEGMENT + MIB + 512).with(0, 5 * MIB, 3).with(SEGMENT, MIB + 512, 40);
    return new Pair("larger disk", older, newer, false, 2 * MIB + 512, 2 * MIB + 512 - 2 * PAGE);
  }

  /** Data of the older version becomes a hole, or is cut off. */
  private static Pair smaller() {
    SparseDisk older = SparseDisk.empty(SEGMENT + MIB).with(0, 6 * MIB, 4).with(SEGMENT, MIB, 50);
    SparseDisk newer = SparseDisk.empty(7 * MIB).with(0, 3 * MIB, 4).with(5 * MIB, 2 * MIB, 51);
    return new Pair("smaller disk", older, newer, false, 2 * MIB, 2 * MIB);
  }

  private static Pair damaged() {
    SparseDisk older = SparseDisk.empty(8 * MIB).with(0, 4 * MIB, 5);
    SparseDisk newer = older.with(6 * MIB, MIB, 60);
    return new Pair("damaged older version", older, newer, true, MIB + BLOCK, MIB + BLOCK);
  }

  static Stream<Arguments> cases() {
    return Stream.concat(
        Stream.of(changedStart(), movedPages(), larger(), smaller(), damaged())
            .flatMap(pair -> Stream.of(Arguments.of(pair, "plain"), Arguments.of(pair, "compact"))),
        Stream.of(Arguments.of(smaller(), "full"), Arguments.of(movedPages(), "auto")));
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("cases")
  void everyWayDeliversTheDiskAndSendsOnlyWhatIsLacking(Pair pair, String mode) throws Exception {
    Path newer = pair.newer().write(work.resolve("newer.raw"));
    Map<String, Sent> ways = new LinkedHashMap<>();
    String image = name();
    ways.put("import", imported(pair, mode, newer, image));
    ways.put("copy", copied(pair, mode, newer, image));
    ways.put("export", exported(pair, mode, newer, image));
    System.out.printf("%s, %s: %s%n", pair, mode, ways);

    Sent copy = ways.getOrDefault("copy", new Sent(0, 0));
    SoftAssertions all = new SoftAssertions();
    ways.forEach((way, sent) -> {
      long needed = needed(pair, mode, way);
      all.assertThat(sent.crossed())
          .as("%s: bytes that crossed", way)
          .isBetween(pair.newPages() / 4, needed + needed * TOLERANCE_PERCENT / 100);
      // With auto, each way may find another speed of the link on a busy machine.
      if (!mode.equals("auto")) {
        all.assertThat(sent.reported())
            .as("%s: reported bytes, against those that crossed", way)
            .isCloseTo(sent.crossed(), withinPercentage(TOLERANCE_PERCENT));
      }
      if (!mode.equals("auto") && !(mode.equals("compact") && way.equals("export"))) {
        all.assertThat(sent.crossed())
            .as("%s: bytes that crossed, against the copy", way)
            .isCloseTo(copy.crossed(), withinPercentage(TOLERANCE_PERCENT));
      }
    });
    all.assertAll();
  }

  private static long needed(Pair pair, String mode, String way) {
    return switch (mode) {
      case "full" -> pair.dataBytes();
      case "compact" ->
          (long) ((way.equals("export") ? pair.newBlocks() : pair.newPages()) * COMPRESSED);
      default -> pair.newBlocks();
    };
  }

  private Sent imported(Pair pair, String mode, Path newer, String name) throws Exception {
    List<String> line = line(pair, mode, NORTH, name, "import", newer.toString(), "-r", NORTH);
    // The export checks this image's bytes.
    return measured(() -> terminal.here(line.toArray(String[]::new)).path("sentBytes").asLong());
  }

  private Sent copied(Pair pair, String mode, Path newer, String image) throws Exception {
    String name = name();
    List<String> line = line(pair, mode, SOUTH, name, "copy", image, "--to", SOUTH, "--wait");
    Sent sent =
        measured(() -> {
          String job = terminal.here(line.toArray(String[]::new)).path("jobId").asText();
          return client.target(job, SOUTH).path("bytesTransferred").asLong();
        });
    terminal.assertExportIsSame(name, SOUTH, newer);
    return sent;
  }

  private Sent exported(Pair pair, String mode, Path newer, String image) throws Exception {
    SparseDisk older = pair.isDamaged() ? pair.older().with(0, BLOCK, -1) : pair.older();
    Path file = older.write(work.resolve("replaced.raw"));
    String[] line = {"image", "export", image, "--output=" + file, "--force", "--transfer=" + mode};
    Sent sent = measured(() -> terminal.here(line).path("receivedBytes").asLong());
    DiskImages.assertSame(file, newer);
    return sent;
  }

  private Sent measured(LongSupplier transfer) {
    long before = cluster.relays().blockPort().bytes();
    long reported = transfer.getAsLong();
    return new Sent(cluster.relays().blockPort().bytes() - before, reported);
  }

  /** A command that creates an image of this name, with the older version in that region. */
  private List<String> line(Pair pair, String mode, String region, String name, String... words)
      throws IOException {
    List<String> line = new ArrayList<>(List.of("image"));
    line.addAll(List.of(words));
    line.addAll(List.of("--name=" + name, "--transfer=" + mode));
    older(pair, mode, region).ifPresent(image -> line.add("--base=" + image));
    return line;
  }

  /**
   * The older version in a region. A damaged one is used only once, because Sealift may mark it.
   */
  private Optional<String> older(Pair pair, String mode, String region) throws IOException {
    if (mode.equals("full")) {
      return Optional.empty();
    }
    String image = intactImages.get(pair.name() + region);
    if (image == null) {
      // A page makes each damaged disk unique, so that no repair adds to the traffic.
      SparseDisk disk =
          pair.isDamaged() ? pair.older().with(7 * MIB, PAGE, 100 + names) : pair.older();
      Path file = disk.write(work.resolve("older.raw"));
      image = client.importImage(region, name(), file, "--transfer=full");
      if (pair.isDamaged()) {
        damageFirstBlock(region, image);
      } else {
        intactImages.put(pair.name() + region, image);
      }
    }
    return Optional.of(image);
  }

  private void damageFirstBlock(String region, String image) throws IOException {
    String snapshot = client.get("/v1/images/" + image).at("/disks/0/snapshotId").asText();
    SegmentFile.harmFirstBlock(cluster.files(region, snapshot).firstSegment());
  }

  /** Each image has another name, so that it has no other older version than the given one. */
  private String name() {
    return "disk" + (char) ('a' + names / 26) + (char) ('a' + names++ % 26);
  }
}
