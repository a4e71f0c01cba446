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
import io.sealift.benchmark.peer.Peer;
import io.sealift.benchmark.product.ApiCopy;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.client.report.Amounts;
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
record ImageRun(
    BenchOptions options,
    Rounds rounds,
    BenchOptions.Place place,
    Path work,
    BenchCluster cluster) {
  void measure(TestImage image, Consumer<Group> done) throws IOException, InterruptedException {
    String title =
        "%s image of %s, in %s: "
            .formatted(
                image.kind(),
                Amounts.bytes(image.sizeBytes()),
                place.name().toLowerCase(Locale.ROOT));
    cluster.stop();
    List<Outcome> others = otherPrograms(image);
    List<Outcome> floorParts = measure(FloorPart.cases(image, image, work), image);
    Floor.table(floorParts).report(title + "floors", done);
    cluster.resume();

    try (SourceImage source = SourceImage.importInto(cluster, image)) {
      wholeJobs(source, others, floorParts)
          .judgedIf(hasGoals(image, Requirements.JOB_BYTES))
          .report(title + "copies", done);
      boolean hasGoals = hasGoals(image, Requirements.COMMAND_BYTES);
      if (options.wantsCommands()) {
        new CommandRun(rounds, work, floorParts, memory(image))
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

  /** Goals apply only to large images in memory. Otherwise the disk or the fixed costs dominate the result. */
  private boolean hasGoals(TestImage image, long leastBytes) {
    return place == BenchOptions.Place.MEMORY && image.sizeBytes() >= leastBytes;
  }

  private List<Outcome> otherPrograms(TestImage image) throws IOException, InterruptedException {
    Path copies = Files.createDirectories(work.resolve("copies"));
    List<Case> cases = new ArrayList<>();
    List<Outcome> outcomes = new ArrayList<>();
    for (Peer peer : options.peers()) {
      if (peer.missing().isPresent()) {
        outcomes.add(new Outcome.NotMeasured(peer.label(), peer.missing().get()));
      } else {
        cases.add(peer.copy(image.file(), copies));
      }
    }
    outcomes.addAll(0, measure(cases, image));
    return outcomes;
  }

  private Ratios wholeJobs(SourceImage source, List<Outcome> others, List<Outcome> floorParts)
      throws IOException, InterruptedException {
    try (SourceImage small = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      List<Case> cases = List.of(new ApiCopy(source).unlimited(small));
      List<Outcome> all = new ArrayList<>(measure(options.chosen(cases), source.image()));
      all.addAll(others);
      Ratios ratios = new Ratios(all);
      options.peers().forEach(peer -> ratios.toTime(ApiCopy.NAME, peer.label(), Optional.empty()));
      Floor.COPY
          .in(floorParts)
          .ifPresent(cpu -> ratios.toFloor(ApiCopy.NAME, cpu, Requirements.JOB_TO_FLOOR));
      return ratios;
    }
  }

  private Ratios besideScrub(SourceImage source) throws IOException, InterruptedException {
    try (SourceImage small = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      ApiCopy copy = new ApiCopy(source);
      List<Case> cases = List.of(copy.withScrub(false, small), copy.withScrub(true, small));
      Ratios ratios = new Ratios(measure(cases, source.image()));
      ratios.require(
          new Requirement.Speed(
              ApiCopy.WITH_SCRUB, ApiCopy.WITHOUT_SCRUB, Requirements.SPEED_BESIDE_SCRUB));
      return ratios;
    }
  }

  private List<Outcome> measure(List<Case> cases, TestImage image) throws InterruptedException {
    return rounds.measure(cases, image.sizeBytes(), memory(image));
  }

  private Optional<FirstTouch> memory(TestImage image) {
    return place == BenchOptions.Place.MEMORY
        ? Optional.of(new FirstTouch(work, image.sizeBytes()))
        : Optional.empty();
  }
}
