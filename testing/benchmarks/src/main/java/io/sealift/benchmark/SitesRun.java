package io.sealift.benchmark;

import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Group;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Ratios;
import io.sealift.benchmark.measure.Rounds;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.RuleCopy;
import io.sealift.benchmark.product.SlowLink;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.version.DebianVersion;
import io.sealift.benchmark.version.OtherProgram;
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
record SitesRun(Rounds rounds, BenchCluster cluster, Path disks, Path work) {
  /** 50 Mbit/s. */
  private static final long LINK = 6_250_000;

  private static final Duration ROUND_TRIP = Duration.ofMillis(50);
  private static final String OVER_LINK = " over 50 Mbit/s and 50 ms";

  private static final String UPDATED = "updated packages";
  private static final String FIRST_SITE = VersionRun.PRODUCT + ", the first site";
  private static final String FURTHER_SITE = VersionRun.PRODUCT + ", a further site";
  private static final String FIRST_COPY = DebianVersion.OLDER.copiedBy(VersionRun.PRODUCT);
  private static final String LINK_TIME = "the link's time for the stored bytes";
  private static final String ONE_SITE = "one site";
  private static final String SIX_SITES = "six sites";

  void measure(Consumer<Group> done) throws IOException, InterruptedException {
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

  private Ratios updates() throws IOException, InterruptedException {
    DebianVersion.Outdated outdated;
    try {
      outdated = DebianVersion.createOutdated(disks);
    } catch (IOException e) {
      return new Ratios(List.of(new Outcome.NotMeasured(UPDATED, "failed: " + e.getMessage())));
    }
    if (outdated.packages() == 0) {
      String reason = "there are no updates since Debian's last point release";
      return new Ratios(List.of(new Outcome.NotMeasured(UPDATED, reason)));
    }
    try (SourceImage before = SourceImage.importAs(cluster, "updates", outdated.disk());
        SourceImage after =
            SourceImage.importAs(cluster, "updates", DebianVersion.OLDER.in(disks))) {
      String copy = before.copy(Optional.empty()).imageId().orElseThrow().value();
      String rsync = OtherProgram.RSYNC.label();
      Ratios ratios =
          measure(
              after,
              new RuleCopy(after, LINK).firstSite(VersionRun.PRODUCT),
              OtherProgram.RSYNC.send(rsync, before.image(), after.image(), other(), LINK));
      cluster.delete(BenchCluster.TARGET, copy);
      ratios.add(UPDATED, outdated.packages(), "packages");
      ratios.toTraffic(VersionRun.PRODUCT, rsync, Requirements.UPDATES_TO_RSYNC);
      return ratios;
    }
  }

  /** Compares the source agent's CPU time for six sites and for one. Leaves the source without an agent until the cluster restarts. */
  private Ratios sixSites(SourceImage next) throws InterruptedException {
    cluster.stopAgent(BenchCluster.SOURCE);
    RuleCopy copy = new RuleCopy(next);
    Ratios ratios =
        measure(next, copy.sourceAgent(ONE_SITE, 1, work), copy.sourceAgent(SIX_SITES, 6, work));
    ratios.toProcessorTime(SIX_SITES, ONE_SITE, Requirements.SIX_SITES_TO_ONE);
    return ratios;
  }

  private Ratios newVersion(SlowLink link, SourceImage older, SourceImage next)
      throws InterruptedException {
    Ratios ratios =
        measure(
            next,
            new RuleCopy(next).firstSite(FIRST_SITE),
            new RuleCopy(next).furtherSite(FURTHER_SITE),
            OtherProgram.RSYNC.sendThrough(link, older.image(), next.image(), other()),
            OtherProgram.RESTIC.sendThrough(link, older.image(), next.image(), other()));
    String rsync = OtherProgram.RSYNC.label();
    String restic = OtherProgram.RESTIC.label();
    ratios.require(EarlierShare.REBUILT.goalOf(FIRST_SITE));
    ratios.require(EarlierShare.REBUILT.goalOf(FURTHER_SITE));
    ratios.toTime(FIRST_SITE, rsync, Optional.of(Requirements.FIRST_SITE_TO_RSYNC));
    ratios.toTime(FURTHER_SITE, rsync, Optional.of(Requirements.FURTHER_SITE_TO_RSYNC));
    ratios.toTime(FURTHER_SITE, restic, Optional.of(Requirements.FURTHER_SITE_TO_RESTIC));
    return ratios;
  }

  private Ratios firstCopy(SourceImage image) throws InterruptedException {
    // The link decides this time, so a warm-up would change nothing.
    Ratios ratios = measure(image, new RuleCopy(image).firstSite(FIRST_COPY).warmUps(0));
    double seconds = (double) image.storedBytes() / LINK;
    ratios.add(LINK_TIME, seconds, "s");
    ratios.toSeconds(FIRST_COPY, "the link", seconds, Requirements.FIRST_COPY_TO_LINK);
    return ratios;
  }

  private Ratios measure(SourceImage image, Case... cases) throws InterruptedException {
    return new Ratios(rounds.measure(List.of(cases), image.dataBytes(), Optional.empty()));
  }

  private Path other() {
    return work.resolve("other");
  }
}
