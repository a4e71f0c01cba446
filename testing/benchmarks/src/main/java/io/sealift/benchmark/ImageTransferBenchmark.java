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
import io.sealift.benchmark.peer.BaselineCopyTool;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.CopyJobCases;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.client.report.QuantityFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures copies, imports and exports of one image after the other, in one place. The cluster is
 * stopped while the other programs and the floors are measured, because even an idle cluster polls
 * for tasks.
 */
record ImageTransferBenchmark(
    BenchOptions options,
    InterleavedRunner rounds,
    BenchOptions.StorageMedium place,
    Path work,
    BenchCluster cluster) {
  void measure(TestImage image, Consumer<ResultGroup> done)
      throws IOException, InterruptedException {
    String title =
        "%s image of %s, in %s: "
            .formatted(
                image.kind(),
                QuantityFormat.bytes(image.sizeBytes()),
                place.name().toLowerCase(Locale.ROOT));
    cluster.stop();
    List<Outcome> others = otherPrograms(image);
    List<Outcome> floorParts = measure(DataPass.cases(image, image, work), image);
    CpuTimeLowerBound.table(floorParts).report(title + "floors", done);
    cluster.resume();

    try (SourceImage source = SourceImage.importInto(cluster, image)) {
      wholeJobs(source, others, floorParts)
          .judgedIf(hasGoals(image, Requirements.JOB_BYTES))
          .report(title + "copies", done);
      boolean hasGoals = hasGoals(image, Requirements.COMMAND_BYTES);
      if (options.wantsCommands()) {
        new CommandBenchmark(rounds, work, floorParts, memory(image))
            .measure(source, List.of())
            .judgedIf(hasGoals)
            .report(title + "commands", done);
      }
      if (options.wants(BenchOptions.SCRUB)) {
        besideScrub(source).judgedIf(hasGoals).report(title + "beside a scrub", done);
      }
    }
    Files.deleteIfExists(image.file());
  }

  /**
   * Goals apply only to large images in memory. Otherwise the disk or the fixed costs dominate the
   * result.
   */
  private boolean hasGoals(TestImage image, long leastBytes) {
    return place == BenchOptions.StorageMedium.MEMORY && image.sizeBytes() >= leastBytes;
  }

  private List<Outcome> otherPrograms(TestImage image) throws IOException, InterruptedException {
    Path copies = Files.createDirectories(work.resolve("copies"));
    List<Case> cases = new ArrayList<>();
    List<Outcome> outcomes = new ArrayList<>();
    for (BaselineCopyTool peer : options.peers()) {
      if (peer.missing().isPresent()) {
        outcomes.add(new Outcome.NotMeasured(peer.label(), peer.missing().get()));
      } else {
        cases.add(peer.copy(image.file(), copies));
      }
    }
    outcomes.addAll(0, measure(cases, image));
    return outcomes;
  }

  private ResultGroupBuilder wholeJobs(
      SourceImage source, List<Outcome> others, List<Outcome> floorParts)
      throws IOException, InterruptedException {
    try (SourceImage small = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      List<Case> cases = List.of(new CopyJobCases(source).unlimited(small));
      List<Outcome> all = new ArrayList<>(measure(options.chosen(cases), source.image()));
      all.addAll(others);
      ResultGroupBuilder ratios = new ResultGroupBuilder(all);
      options
          .peers()
          .forEach(peer -> ratios.toTime(CopyJobCases.NAME, peer.label(), Optional.empty()));
      CpuTimeLowerBound.COPY
          .in(floorParts)
          .ifPresent(cpu -> ratios.toFloor(CopyJobCases.NAME, cpu, Requirements.JOB_TO_FLOOR));
      return ratios;
    }
  }

  private ResultGroupBuilder besideScrub(SourceImage source)
      throws IOException, InterruptedException {
    try (SourceImage small = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      CopyJobCases copy = new CopyJobCases(source);
      List<Case> cases = List.of(copy.withScrub(false, small), copy.withScrub(true, small));
      ResultGroupBuilder ratios = new ResultGroupBuilder(measure(cases, source.image()));
      ratios.require(
          new Requirement.Speed(
              CopyJobCases.WITH_SCRUB,
              CopyJobCases.WITHOUT_SCRUB,
              Requirements.SPEED_BESIDE_SCRUB));
      return ratios;
    }
  }

  private List<Outcome> measure(List<Case> cases, TestImage image) throws InterruptedException {
    return rounds.measure(cases, image.sizeBytes(), memory(image));
  }

  private Optional<MemoryPrefaulter> memory(TestImage image) {
    return place == BenchOptions.StorageMedium.MEMORY
        ? Optional.of(new MemoryPrefaulter(work, image.sizeBytes()))
        : Optional.empty();
  }
}
