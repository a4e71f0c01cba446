package io.sealift.benchmark;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.InterleavedRunner;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.SampleSeries;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.ReplicationCopyCases;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.version.DebianVersion;
import io.sealift.client.report.QuantityFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures whether the time and the bytes of a new version grow in proportion to its data. The
 * disks consist of scrambled copies of the older and the rebuilt Debian disk. Each size is copied
 * once, to the first site and without a limit.
 *
 * @param disks has the {@link DebianVersion}s
 */
record LargeVersionBenchmark(Path disks, Path work, Consumer<String> progress) {
  static final long DATA_BYTES = 8L << 30;

  /**
   * Disk space for each scrambled copy: one file, and both versions in two stores, with some
   * reserve.
   */
  private static final long SPACE_FOR_EACH_COPY = 2L << 30;

  private static final String TITLE = "a large rebuilt disk, in proportion to a small one";
  private static final String SMALL = "small";
  private static final String LARGE = "large";

  void measure(long dataBytes, Consumer<ResultGroup> done)
      throws IOException, InterruptedException {
    try (BenchCluster cluster = BenchCluster.start(work.resolve("cluster"))) {
      // The first copy of a process is slower, which would flatter the large one.
      measure(cluster, "warm-up", 1);
      Outcome small = measure(cluster, SMALL, 1);
      if (!(small instanceof SampleSeries one)) {
        new ResultGroupBuilder(List.of(small)).report(TITLE, done);
        return;
      }
      int copies = (int) Math.ceil((double) dataBytes / one.bytes());
      if (work.toFile().getUsableSpace() < copies * SPACE_FOR_EACH_COPY) {
        String space = QuantityFormat.bytes(copies * SPACE_FOR_EACH_COPY);
        done.accept(ResultGroup.skipped(TITLE, "less than %s free in %s".formatted(space, work)));
        return;
      }
      ResultGroupBuilder ratios =
          new ResultGroupBuilder(List.of(small, measure(cluster, LARGE, copies)));
      ratios.add("data of the large disk", (double) copies * one.bytes() / (1 << 30), "GiB");
      ratios.toTimePerByte(LARGE, SMALL);
      ratios.toProcessorTimePerByte(LARGE, SMALL);
      ratios.toTraffic(LARGE, SMALL, Requirements.MOST_TRAFFIC);
      ratios.report(TITLE, done);
    }
  }

  private Outcome measure(BenchCluster cluster, String name, int copies)
      throws IOException, InterruptedException {
    progress.accept("%s, importing two versions".formatted(name));
    try (SourceImage older = importCopies(cluster, name, DebianVersion.OLDER, copies);
        SourceImage next = importCopies(cluster, name, DebianVersion.REBUILT, copies)) {
      String olderCopy = older.copy(Optional.empty()).imageId().orElseThrow().value();
      InterleavedRunner once = new InterleavedRunner(1, Duration.ZERO, Duration.ZERO, progress);
      List<Case> cases = List.of(new ReplicationCopyCases(next).firstSite(name));
      Outcome outcome = once.measure(cases, next.dataBytes(), Optional.empty()).get(0);
      cluster.delete(BenchCluster.TARGET, olderCopy);
      return outcome;
    }
  }

  private SourceImage importCopies(
      BenchCluster cluster, String name, DebianVersion version, int copies)
      throws IOException, InterruptedException {
    TestImage disk = new ImageMaker(work).scrambled(version.in(disks), copies);
    try {
      return SourceImage.importAs(cluster, name, disk);
    } finally {
      Files.delete(disk.file());
    }
  }
}
