package io.sealift.benchmark;

import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.InterleavedRunner;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.ReplicationCopyCases;
import io.sealift.benchmark.product.SlowLink;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.version.BaselineDeltaTool;
import io.sealift.benchmark.version.DebianVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures what a week's version costs the head office and a site on a slow link.
 *
 * @param cluster has no images yet
 * @param disks has the {@link DebianVersion}s
 */
record MultiSiteBenchmark(InterleavedRunner rounds, BenchCluster cluster, Path disks, Path work) {
  /** 50 Mbit/s. */
  private static final long LINK = 6_250_000;

  private static final Duration ROUND_TRIP = Duration.ofMillis(50);
  private static final String OVER_LINK = " over 50 Mbit/s and 50 ms";

  private static final String UPDATED = "updated packages";
  private static final String FIRST_SITE = DeltaTransferBenchmark.PRODUCT + ", the first site";
  private static final String FURTHER_SITE = DeltaTransferBenchmark.PRODUCT + ", a further site";
  private static final String FIRST_COPY =
      DebianVersion.OLDER.copiedBy(DeltaTransferBenchmark.PRODUCT);
  private static final String LINK_TIME = "the link's time for the stored bytes";
  private static final String ONE_SITE = "one site";
  private static final String SIX_SITES = "six sites";

  void measure(Consumer<ResultGroup> done) throws IOException, InterruptedException {
    // This comes first, because a region that has the updated disk would need no byte of it.
    updates().report("a Debian disk after updates of its packages, at 50 Mbit/s", done);

    SourceImage older = SourceImage.importInto(cluster, DebianVersion.OLDER.in(disks));
    String olderCopy = older.copy(Optional.empty()).imageId().orElseThrow().value();
    SourceImage rebuilt = SourceImage.importInto(cluster, DebianVersion.REBUILT.in(disks));
    sixSites(rebuilt).report("a rebuilt Debian disk: processor time of the source's agent", done);

    try (SlowLink link = new SlowLink(LINK, ROUND_TRIP)) {
      cluster.moveBehind(link);
      newVersion(link, older, rebuilt).report("a rebuilt Debian disk" + OVER_LINK, done);
      cluster.delete(BenchCluster.TARGET, olderCopy);
      firstCopy(older).report("the first copy of a Debian disk" + OVER_LINK, done);
    }
  }

  private ResultGroupBuilder updates() throws IOException, InterruptedException {
    DebianVersion.OutdatedDisk outdated;
    try {
      outdated = DebianVersion.createOutdated(disks);
    } catch (IOException e) {
      return new ResultGroupBuilder(List.of(new Outcome.NotMeasured(UPDATED, e)));
    }
    if (outdated.packages() == 0) {
      String reason = "there are no updates since Debian's last point release";
      return new ResultGroupBuilder(List.of(new Outcome.NotMeasured(UPDATED, reason)));
    }
    try (SourceImage before = SourceImage.importAs(cluster, "updates", outdated.disk());
        SourceImage after =
            SourceImage.importAs(cluster, "updates", DebianVersion.OLDER.in(disks))) {
      String copy = before.copy(Optional.empty()).imageId().orElseThrow().value();
      String rsync = BaselineDeltaTool.RSYNC.label();
      ResultGroupBuilder ratios =
          measure(
              after,
              new ReplicationCopyCases(after, LINK).firstSite(DeltaTransferBenchmark.PRODUCT),
              BaselineDeltaTool.RSYNC.send(rsync, before.image(), after.image(), other(), LINK));
      cluster.delete(BenchCluster.TARGET, copy);
      ratios.add(UPDATED, outdated.packages(), "packages");
      ratios.toTraffic(DeltaTransferBenchmark.PRODUCT, rsync, Requirements.UPDATES_TO_RSYNC);
      return ratios;
    }
  }

  /**
   * Compares the source agent's CPU time for six sites and for one. Leaves the source without an
   * agent until the cluster restarts.
   */
  private ResultGroupBuilder sixSites(SourceImage next) throws InterruptedException {
    cluster.stopAgent(BenchCluster.SOURCE);
    ReplicationCopyCases copy = new ReplicationCopyCases(next);
    ResultGroupBuilder ratios =
        measure(next, copy.sourceAgent(ONE_SITE, 1, work), copy.sourceAgent(SIX_SITES, 6, work));
    ratios.toProcessorTime(SIX_SITES, ONE_SITE, Requirements.SIX_SITES_TO_ONE);
    return ratios;
  }

  private ResultGroupBuilder newVersion(SlowLink link, SourceImage older, SourceImage next)
      throws InterruptedException {
    ResultGroupBuilder ratios =
        measure(
            next,
            new ReplicationCopyCases(next).firstSite(FIRST_SITE),
            new ReplicationCopyCases(next).furtherSite(FURTHER_SITE),
            BaselineDeltaTool.RSYNC.sendThrough(link, older.image(), next.image(), other()),
            BaselineDeltaTool.RESTIC.sendThrough(link, older.image(), next.image(), other()));
    String rsync = BaselineDeltaTool.RSYNC.label();
    String restic = BaselineDeltaTool.RESTIC.label();
    ratios.require(TrafficBaseline.REBUILT.goalOf(FIRST_SITE));
    ratios.require(TrafficBaseline.REBUILT.goalOf(FURTHER_SITE));
    ratios.toTime(FIRST_SITE, rsync, Optional.of(Requirements.FIRST_SITE_TO_RSYNC));
    ratios.toTime(FURTHER_SITE, rsync, Optional.of(Requirements.FURTHER_SITE_TO_RSYNC));
    ratios.toTime(FURTHER_SITE, restic, Optional.of(Requirements.FURTHER_SITE_TO_RESTIC));
    return ratios;
  }

  private ResultGroupBuilder firstCopy(SourceImage image) throws InterruptedException {
    // The link decides this time, so a warm-up would change nothing.
    ResultGroupBuilder ratios =
        measure(image, new ReplicationCopyCases(image).firstSite(FIRST_COPY).warmUps(0));
    double seconds = (double) image.storedBytes() / LINK;
    ratios.add(LINK_TIME, seconds, "s");
    ratios.toSeconds(FIRST_COPY, "the link", seconds, Requirements.FIRST_COPY_TO_LINK);
    return ratios;
  }

  private ResultGroupBuilder measure(SourceImage image, Case... cases) throws InterruptedException {
    return new ResultGroupBuilder(
        rounds.measure(List.of(cases), image.dataBytes(), Optional.empty()));
  }

  private Path other() {
    return work.resolve("other");
  }
}
