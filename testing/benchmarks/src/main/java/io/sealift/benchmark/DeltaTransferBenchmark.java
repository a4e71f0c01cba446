package io.sealift.benchmark;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.InterleavedRunner;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.ReplicationCopyCases;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.version.BaselineDeltaTool;
import io.sealift.benchmark.version.DebianVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures how much of a new version of a disk is sent, and how long that takes, if the target has
 * the older version. A rate limit takes the place of a link of 100 Mbit/s.
 */
record DeltaTransferBenchmark(
    BenchOptions options, InterleavedRunner rounds, Consumer<String> progress) {
  /** Our name in the table. */
  static final String PRODUCT = "Sealift";

  static final String STORED = "stored bytes of the rebuilt disk";

  private static final long LINK = 12_500_000;

  /** Measures with the {@link DebianVersion}s in the directory {@code disks}. */
  void measure(Path disks, Path work, Consumer<ResultGroup> done)
      throws IOException, InterruptedException {
    try (BenchCluster cluster = BenchCluster.start(work.resolve("cluster"))) {
      List<Outcome> outcomes = measure(cluster, disks, work.resolve("other"));
      done.accept(
          new ResultGroup(
              "versions of a Debian disk, at 100 Mbit/s", outcomes, Requirements.versions()));
    }
    try (BenchCluster cluster = BenchCluster.start(work.resolve("reuse"))) {
      new DataReuseBenchmark(rounds, cluster, disks, work, options.quick).measure(done);
    }
    try (BenchCluster cluster = BenchCluster.start(work.resolve("sites"))) {
      new MultiSiteBenchmark(rounds, cluster, disks, work).measure(done);
    }
    OutageBenchmark.of(options.quick).measure(work, progress, done);
    progress.accept("AES-GCM without AVX");
    CipherBenchmark.measure(done);
  }

  private List<Outcome> measure(BenchCluster cluster, Path disks, Path other)
      throws IOException, InterruptedException {
    List<Outcome> outcomes = new ArrayList<>();
    TestImage nothing =
        new TestImage("nothing", Files.createFile(other.resolveSibling("empty")), 0);
    for (DebianVersion version : DebianVersion.values()) {
      TestImage image = version.in(disks);
      TestImage older = version == DebianVersion.OLDER ? nothing : DebianVersion.OLDER.in(disks);

      try (SourceImage source = SourceImage.importInto(cluster, image)) {
        List<Case> cases = new ArrayList<>();
        cases.add(new ReplicationCopyCases(source, LINK).firstSite(version.copiedBy(PRODUCT)));
        if (!options.quick) {
          for (BaselineDeltaTool program : comparedWith(version)) {
            cases.add(program.send(version.copiedBy(program.label()), older, image, other, LINK));
          }
        }
        outcomes.addAll(rounds.measure(cases, source.dataBytes(), Optional.empty()));
        if (version == DebianVersion.REBUILT) {
          outcomes.add(new Outcome.Value(STORED, source.storedPercent(), "% of the data"));
        }
      }
      if (version == DebianVersion.OLDER) {
        // This image stays in both regions, as the older version of the next ones.
        SourceImage.importInto(cluster, image).copy(Optional.empty());
      }
    }
    return outcomes;
  }

  /** Always includes zstd's patch, because it is the lower bound for every version. */
  private static List<BaselineDeltaTool> comparedWith(DebianVersion version) {
    return version == DebianVersion.ADDED || version == DebianVersion.REBUILT
        ? List.of(BaselineDeltaTool.values())
        : List.of(BaselineDeltaTool.ZSTD);
  }
}
