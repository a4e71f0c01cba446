package io.sealift.benchmark;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Group;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Ratios;
import io.sealift.benchmark.measure.Rounds;
import io.sealift.benchmark.product.ApiCopy;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.SlowLink;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.version.DebianVersion;
import io.sealift.benchmark.version.OtherProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures how well a copy finds the data that its target has: under another name, and at other
 * offsets.
 *
 * @param disks has the {@link DebianVersion}s
 */
record ReuseRun(Rounds rounds, BenchCluster cluster, Path disks, Path work) {
  /** 50 Mbit/s. */
  private static final long LINK = 6_250_000;

  private static final Duration ROUND_TRIP = Duration.ofMillis(50);
  private static final int UNRELATED_IMAGES = 5;

  private static final String NEW_VERSION = "new version";
  private static final String NEW_NAME = "new name";
  private static final String PAGES_ONLY = "new version, pages only";

  void measure(Consumer<Group> done) throws IOException, InterruptedException {
    TestImage older = DebianVersion.OLDER.in(disks);
    TestImage rebuilt = DebianVersion.REBUILT.in(disks);
    // Without the older version, the source may not search at any offset.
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

    for (String type : List.of("ext4", "xfs", "ntfs", "btrfs", "squashfs")) {
      fileSystem(type).report("rebuilt " + type + ", at 50 Mbit/s", done);
    }

    try (SlowLink link = new SlowLink(LINK, ROUND_TRIP)) {
      cluster.moveBehind(link);
      Ratios ratios = besideOthers(new ApiCopy(next).overLink(VersionRun.PRODUCT), older, next);
      ratios.toTime(VersionRun.PRODUCT, OtherProgram.RSYNC.label(), Optional.of(1.0));
      ratios.toTime(
          VersionRun.PRODUCT,
          OtherProgram.RESTIC.label(),
          Optional.of(Requirements.SLOW_LINK_TO_RESTIC));
      ratios.report("a rebuilt Debian disk over 50 Mbit/s and 50 ms", done);
    }
  }

  private Ratios names(SourceImage next) throws IOException, InterruptedException {
    try (SourceImage renamed = SourceImage.importAs(cluster, "db", next.image());
        SourceImage byPages = SourceImage.importAs(cluster, "pages", next.image())) {
      List<Case> cases =
          List.of(
              new ApiCopy(next).limited(NEW_VERSION, LINK),
              new ApiCopy(renamed).limited(NEW_NAME, LINK),
              new ApiCopy(byPages).limited(PAGES_ONLY, LINK));
      Ratios ratios = new Ratios(rounds.measure(cases, next.dataBytes(), Optional.empty()));
      ratios.toTraffic(NEW_NAME, NEW_VERSION, Requirements.MOST_TRAFFIC);
      ratios.toProcessorTime(NEW_VERSION, PAGES_ONLY, Requirements.ANY_OFFSET_TO_PAGES);
      return ratios;
    }
  }

  private Ratios fileSystem(String type) throws IOException, InterruptedException {
    List<TestImage> versions;
    try {
      versions = DebianVersion.createFileSystem(disks, type);
    } catch (IOException e) {
      return new Ratios(List.of(new Outcome.NotMeasured(type, "failed: " + e.getMessage())));
    }
    SourceImage.importAs(cluster, type, versions.get(0)).copy(Optional.empty());
    try (SourceImage next = SourceImage.importAs(cluster, type, versions.get(1))) {
      Ratios ratios =
          besideOthers(new ApiCopy(next).limited(VersionRun.PRODUCT, LINK), versions.get(0), next);
      ratios.toTraffic(VersionRun.PRODUCT, OtherProgram.RSYNC.label(), Requirements.MOST_TRAFFIC);
      return ratios;
    }
  }

  private Ratios besideOthers(Case ours, TestImage older, SourceImage next)
      throws InterruptedException {
    List<Case> cases = new ArrayList<>(List.of(ours));
    for (OtherProgram program : List.of(OtherProgram.RSYNC, OtherProgram.RESTIC)) {
      cases.add(program.send(program.label(), older, next.image(), work.resolve("other"), LINK));
    }
    return new Ratios(rounds.measure(cases, next.dataBytes(), Optional.empty()));
  }
}
