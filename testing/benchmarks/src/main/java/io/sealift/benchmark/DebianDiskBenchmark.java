package io.sealift.benchmark;

import io.sealift.benchmark.floor.CpuTimeLowerBound;
import io.sealift.benchmark.floor.DataPass;
import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.InterleavedRunner;
import io.sealift.benchmark.measure.MemoryPrefaulter;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.CopyJobCases;
import io.sealift.benchmark.product.NetworkBytes;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.product.UserCommands;
import io.sealift.benchmark.version.DebianVersion;
import io.sealift.protocol.message.TransferMode;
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
record DebianDiskBenchmark(InterleavedRunner rounds, Path disks, Path work, boolean inMemory) {
  private static final double MIB = 1 << 20;

  /**
   * Each data pass of the lower bounds is measured with this much data, which is about as much as
   * the disk has.
   */
  private static final long FLOOR_BYTES = 512L << 20;

  private static final String TITLE = "the rebuilt Debian disk: ";
  private static final String FIRST_COPY = "first copy";
  private static final String TO_COPY = "x the copy's traffic";

  void measure(Consumer<ResultGroup> done) throws IOException, InterruptedException {
    TestImage older = DebianVersion.OLDER.in(disks);
    TestImage rebuilt = DebianVersion.REBUILT.in(disks);
    Optional<MemoryPrefaulter> memory =
        inMemory ? Optional.of(new MemoryPrefaulter(work, rebuilt.sizeBytes())) : Optional.empty();
    TestImage dense = new ImageMaker(work).random(FLOOR_BYTES);
    List<Outcome> floorParts =
        rounds.measure(DataPass.cases(dense, rebuilt, work), FLOOR_BYTES, memory);
    Files.delete(dense.file());
    CpuTimeLowerBound.table(floorParts).report(TITLE + "floors", done);

    try (BenchCluster cluster = BenchCluster.start(work.resolve("commands"))) {
      try (SourceImage source = SourceImage.importInto(cluster, rebuilt)) {
        List<Case> further =
            List.of(
                new UserCommands(cluster, work).newVersionImport(older, source),
                new CopyJobCases(source).overLink(FIRST_COPY));
        ResultGroupBuilder ratios =
            new CommandBenchmark(rounds, work, floorParts, memory).measure(source, further);
        ratios.require(new Requirement.TrafficLimit(FIRST_COPY, Requirements.FIRST_COPY_SHARE));
        ratios.judgedIf(inMemory).report(TITLE + "commands", done);
      }
      traffic(cluster, older, rebuilt).report(TITLE + "traffic as a new version", done);
    }
  }

  /** Compares the bytes that an import and an export send with those of a copy. */
  private ResultGroupBuilder traffic(BenchCluster cluster, TestImage older, TestImage newer)
      throws IOException, InterruptedException {
    ResultGroupBuilder ratios = new ResultGroupBuilder(List.of());
    for (TransferMode mode : List.of(TransferMode.PLAIN, TransferMode.COMPACT)) {
      NetworkBytes sent = NetworkBytes.of(cluster, older, newer, mode, work);
      String name = ", " + mode.name().toLowerCase(Locale.ROOT);
      ratios.add("copy" + name, sent.copied() / MIB, "MiB");
      double imported = (double) sent.imported() / sent.copied();
      double exported = (double) sent.exported() / sent.copied();
      if (mode == TransferMode.PLAIN) {
        ratios.add("import" + name, imported, TO_COPY, Requirements.MAX_TRAFFIC);
        ratios.add("export" + name, exported, TO_COPY, Requirements.MAX_TRAFFIC);
      } else {
        ratios.add("import" + name, imported, TO_COPY, Requirements.COMPACT_IMPORT_TO_COPY);
        // An export sends whole changed blocks in every mode, so it has no goal here.
        ratios.add("export" + name, exported, TO_COPY);
      }
    }
    return ratios;
  }
}
