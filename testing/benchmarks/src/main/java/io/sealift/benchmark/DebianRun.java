package io.sealift.benchmark;

import io.sealift.benchmark.floor.Floor;
import io.sealift.benchmark.floor.FloorPart;
import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.FirstTouch;
import io.sealift.benchmark.measure.Group;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Ratios;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.Rounds;
import io.sealift.benchmark.product.ApiCopy;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.NetworkBytes;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.product.UserCommands;
import io.sealift.benchmark.version.DebianVersion;
import io.sealift.protocol.message.Transfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures imports, exports and a first copy of the rebuilt Debian disk on a fast link. Unlike
 * random bytes, it can be compressed, and it has an older version.
 *
 * @param disks has the {@link DebianVersion}s
 * @param inMemory whether the directory {@code work} is in a memory file system
 */
record DebianRun(Rounds rounds, Path disks, Path work, boolean inMemory) {
  private static final double MIB = 1 << 20;

  /** Each data pass of the lower bounds is measured with this much data, which is about as much as the disk has. */
  private static final long FLOOR_BYTES = 512L << 20;

  private static final String TITLE = "the rebuilt Debian disk: ";
  private static final String FIRST_COPY = "first copy";
  private static final String TO_COPY = "x the copy's traffic";

  void measure(Consumer<Group> done) throws IOException, InterruptedException {
    TestImage older = DebianVersion.OLDER.in(disks);
    TestImage rebuilt = DebianVersion.REBUILT.in(disks);
    Optional<FirstTouch> memory =
        inMemory ? Optional.of(new FirstTouch(work, rebuilt.sizeBytes())) : Optional.empty();
    TestImage dense = new ImageMaker(work).random(FLOOR_BYTES);
    List<Outcome> floorParts =
        rounds.measure(FloorPart.cases(dense, rebuilt, work), FLOOR_BYTES, memory);
    Files.delete(dense.file());
    Floor.table(floorParts).report(TITLE + "floors", done);

    try (BenchCluster cluster = BenchCluster.start(work.resolve("commands"))) {
      try (SourceImage source = SourceImage.importInto(cluster, rebuilt)) {
        List<Case> further =
            List.of(
                new UserCommands(cluster, work).newVersionImport(older, source),
                new ApiCopy(source).overLink(FIRST_COPY));
        Ratios ratios = new CommandRun(rounds, work, floorParts, memory).measure(source, further);
        ratios.require(new Requirement.Sent(FIRST_COPY, Requirements.FIRST_COPY_SHARE));
        ratios.judgedIf(inMemory).report(TITLE + "commands", done);
      }
      traffic(cluster, older, rebuilt).report(TITLE + "traffic as a new version", done);
    }
  }

  /** Compares the bytes that an import and an export send with those of a copy. */
  private Ratios traffic(BenchCluster cluster, TestImage older, TestImage newer)
      throws IOException, InterruptedException {
    Ratios ratios = new Ratios(List.of());
    for (Transfer mode : List.of(Transfer.PLAIN, Transfer.COMPACT)) {
      NetworkBytes sent = NetworkBytes.of(cluster, older, newer, mode, work);
      String name = ", " + mode.name().toLowerCase(Locale.ROOT);
      ratios.add("copy" + name, sent.copied() / MIB, "MiB");
      double imported = (double) sent.imported() / sent.copied();
      double exported = (double) sent.exported() / sent.copied();
      if (mode == Transfer.PLAIN) {
        ratios.add("import" + name, imported, TO_COPY, Requirements.MOST_TRAFFIC);
        ratios.add("export" + name, exported, TO_COPY, Requirements.MOST_TRAFFIC);
      } else {
        ratios.add("import" + name, imported, TO_COPY, Requirements.COMPACT_IMPORT_TO_COPY);
        // An export sends whole changed blocks in every mode, so it has no goal here.
        ratios.add("export" + name, exported, TO_COPY);
      }
    }
    return ratios;
  }
}
