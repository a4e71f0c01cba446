package io.sealift.benchmark;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.InterleavedRunner;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.ReplicationCopyCases;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.version.BaselineDeltaTool;
import io.sealift.benchmark.version.DebianVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures how well a copy finds the data that its target has: under another name, and at other
 * offsets.
 *
 * @param disks has the {@link DebianVersion}s
 * @param quick whether to leave out programs that no goal needs
 */
record DataReuseBenchmark(
    InterleavedRunner rounds, BenchCluster cluster, Path disks, Path work, boolean quick) {
  /** 50 Mbit/s. */
  private static final long LINK = 6_250_000;

  private static final int UNRELATED_IMAGES = 5;

  private static final String NEW_VERSION = "new version";
  private static final String NEW_NAME = "new name";
  private static final String PAGES_ONLY = "new version, pages only";

  void measure(Consumer<ResultGroup> done) throws IOException, InterruptedException {
    TestImage older = DebianVersion.OLDER.in(disks);
    TestImage rebuilt = DebianVersion.REBUILT.in(disks);
    // Without the older version, the source gets only the fingerprints of its pages.
    try (SourceImage deleted = SourceImage.importAs(cluster, "pages", older)) {
      deleted.copy(Optional.empty());
    }
    SourceImage.importAs(cluster, "web", older).copy(Optional.empty());
    for (int i = 1; i <= UNRELATED_IMAGES; i++) {
      TestImage unrelated = new ImageMaker(work).random((32L + i) << 20);
      SourceImage.importAs(cluster, "unrelated-" + i, unrelated).copy(Optional.empty());
    }
    SourceImage next = SourceImage.importAs(cluster, "web", rebuilt);
    names(next).report("a rebuilt Debian disk among other images, at 50 Mbit/s", done);

    for (TrafficBaseline earlier : TrafficBaseline.fileSystems()) {
      String type = earlier.name().toLowerCase(Locale.ROOT);
      fileSystem(type, earlier).report("rebuilt " + type + ", at 50 Mbit/s", done);
    }
  }

  private ResultGroupBuilder names(SourceImage next) throws IOException, InterruptedException {
    try (SourceImage renamed = SourceImage.importAs(cluster, "db", next.image());
        SourceImage byPages = SourceImage.importAs(cluster, "pages", next.image())) {
      List<Case> cases =
          List.of(
              new ReplicationCopyCases(next, LINK).firstSite(NEW_VERSION),
              new ReplicationCopyCases(renamed, LINK).firstSite(NEW_NAME),
              new ReplicationCopyCases(byPages, LINK).firstSite(PAGES_ONLY));
      ResultGroupBuilder ratios =
          new ResultGroupBuilder(rounds.measure(cases, next.dataBytes(), Optional.empty()));
      ratios.toTraffic(NEW_NAME, NEW_VERSION, Requirements.MAX_TRAFFIC);
      ratios.require(TrafficBaseline.REBUILT.goalOf(NEW_VERSION));
      ratios.require(TrafficBaseline.REBUILT.goalOf(NEW_NAME));
      ratios.require(TrafficBaseline.PAGES_ONLY.goalOf(PAGES_ONLY));
      return ratios;
    }
  }

  private ResultGroupBuilder fileSystem(String type, TrafficBaseline earlier)
      throws IOException, InterruptedException {
    List<TestImage> versions;
    try {
      versions = DebianVersion.createFileSystem(disks, type);
    } catch (IOException e) {
      return new ResultGroupBuilder(List.of(new Outcome.NotMeasured(type, e)));
    }
    SourceImage.importAs(cluster, type, versions.get(0)).copy(Optional.empty());
    try (SourceImage next = SourceImage.importAs(cluster, type, versions.get(1))) {
      ResultGroupBuilder ratios = besideOthers(versions.get(0), next);
      ratios.require(earlier.goalOf(DeltaTransferBenchmark.PRODUCT));
      ratios.toTraffic(
          DeltaTransferBenchmark.PRODUCT,
          BaselineDeltaTool.RSYNC.label(),
          Requirements.MAX_TRAFFIC);
      return ratios;
    }
  }

  private ResultGroupBuilder besideOthers(TestImage older, SourceImage next)
      throws InterruptedException {
    List<Case> cases = new ArrayList<>();
    cases.add(new ReplicationCopyCases(next, LINK).firstSite(DeltaTransferBenchmark.PRODUCT));
    List<BaselineDeltaTool> programs =
        quick
            ? List.of(BaselineDeltaTool.RSYNC)
            : List.of(BaselineDeltaTool.RSYNC, BaselineDeltaTool.RESTIC);
    for (BaselineDeltaTool program : programs) {
      cases.add(program.send(program.label(), older, next.image(), work.resolve("other"), LINK));
    }
    return new ResultGroupBuilder(rounds.measure(cases, next.dataBytes(), Optional.empty()));
  }
}
