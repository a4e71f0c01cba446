package io.sealift.benchmark;

import io.sealift.benchmark.large.TwoSites;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.WorkDirectory;
import io.sealift.model.SnapshotGeometry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/**
 * Measures the fixed cost of a segment, with disks that have 4 KiB of data in each. Every time
 * includes the start of the command, and is the median of three.
 */
record SparseSegmentsBenchmark(Path parent, Consumer<String> progress, Consumer<ResultGroup> done) {
  private static final String TITLE = "almost empty segments";
  private static final int SEGMENTS = 128;
  private static final int ROUNDS = 3;

  private record Times(
      double importSeconds,
      double copySeconds,
      double exportSeconds,
      double verifySeconds,
      double repairSeconds) {}

  void measure() throws IOException, InterruptedException {
    Optional<String> missing = TwoSites.missing();
    if (missing.isPresent()) {
      done.accept(ResultGroup.skipped(TITLE, missing.get()));
      return;
    }
    try (WorkDirectory work = new WorkDirectory(parent);
        TwoSites sites = new TwoSites(work.path())) {
      progress.accept("creating two sites in " + work.path());
      sites.open();
      Path disk = work.path().resolve("disk.raw");
      var unusedWarmUp = median(sites, disk, SEGMENTS);
      ResultGroupBuilder table = new ResultGroupBuilder(List.of());
      Times one = add(table, "one segment", median(sites, disk, 1));
      Times many = add(table, SEGMENTS + " segments", median(sites, disk, SEGMENTS));
      table.add(
          "copy of %d / of one".formatted(SEGMENTS),
          many.copySeconds() / one.copySeconds(),
          "x the time",
          Requirements.MANY_SEGMENTS_TO_ONE);
      sites.limitLink();
      add(table, "one segment at 50 ms", median(sites, disk, 1));
      add(table, SEGMENTS + " segments at 50 ms", median(sites, disk, SEGMENTS));
      table.report(TITLE, done);
    }
  }

  private static Times add(ResultGroupBuilder table, String name, Times times) {
    table.add(name + ", import", times.importSeconds(), "s");
    table.add(name + ", copy", times.copySeconds(), "s");
    table.add(name + ", export", times.exportSeconds(), "s");
    table.add(name + ", verify", times.verifySeconds(), "s");
    table.add(name + ", failed verify and repair", times.repairSeconds(), "s");
    return times;
  }

  /**
   * Each command runs at one site and works on the other site's region, so that it crosses the
   * link.
   */
  private static Times median(TwoSites sites, Path disk, int segments)
      throws IOException, InterruptedException {
    List<Times> rounds = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      write(disk, segments);
      String name = "sparse-" + UUID.randomUUID();
      rounds.add(
          new Times(
              sites.time(false, "image import --region north --name " + name, disk),
              sites.time(true, "image copy %s --region north --to shop --wait".formatted(name)),
              sites.time(
                  false,
                  "image export %s --region north --force --output %1$s.raw".formatted(name)),
              sites.time(true, "image verify %s --region shop".formatted(name)),
              sites.timeRepair(name)));
    }
    ToDoubleFunction<ToDoubleFunction<Times>> median =
        value -> rounds.stream().mapToDouble(value).sorted().toArray()[ROUNDS / 2];
    return new Times(
        median.applyAsDouble(Times::importSeconds),
        median.applyAsDouble(Times::copySeconds),
        median.applyAsDouble(Times::exportSeconds),
        median.applyAsDouble(Times::verifySeconds),
        median.applyAsDouble(Times::repairSeconds));
  }

  private static void write(Path disk, int segments) throws IOException {
    long segmentBytes = SnapshotGeometry.ofSize(1).segmentSizeBytes();
    byte[] page = new byte[4096];
    Files.deleteIfExists(disk);
    try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.setLength(segments * segmentBytes);
      for (int segment = 0; segment < segments; segment++) {
        ThreadLocalRandom.current().nextBytes(page);
        file.seek(segment * segmentBytes);
        file.write(page);
      }
    }
  }
}
