package io.sealift.benchmark;

import io.sealift.benchmark.image.ImageKind;
import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.limit.Floor;
import io.sealift.benchmark.limit.MachineLimit;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.FirstTouch;
import io.sealift.benchmark.measure.Group;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Ratios;
import io.sealift.benchmark.measure.Rounds;
import io.sealift.benchmark.peer.Peer;
import io.sealift.benchmark.product.ApiCopy;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.SourceImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures copies of one image after the other, in one place. Each image has these groups of cases:
 * other programs, the machine's limits, whole jobs, and commands. The cluster is stopped during the
 * first two groups, because even an idle cluster polls for tasks.
 */
record ImageRun(
    BenchOptions options,
    Rounds rounds,
    BenchOptions.Place place,
    Path work,
    BenchCluster cluster) {
  private static final long GIB = 1L << 30;

  void measure(ImageKind kind, TestImage image, Consumer<Group> done)
      throws IOException, InterruptedException {
    String title =
        "%s image of %d GiB, in %s: "
            .formatted(
                image.kind(), image.sizeBytes() / GIB, place.name().toLowerCase(Locale.ROOT));
    boolean isRandom = kind == ImageKind.RANDOM;
    boolean hasGoals = isRandom && place == BenchOptions.Place.MEMORY;
    try (SourceImage source = SourceImage.importInto(cluster, image)) {
      cluster.stop();
      List<Outcome> others = otherPrograms(image);

      List<Outcome> limits = isRandom ? limits(image) : List.of();
      withFloors(limits).report(title + "limits", done);

      cluster.resume();
      wholeJobs(image, source, others, limits, hasGoals).report(title + "copies", done);
      UserRun user = new UserRun(rounds, cluster, work, limits);
      if (options.wantsCommands()) {
        user.commands(source, memory(image)).report(title + "new processes", done);
      }
      if (isRandom && options.wants(BenchOptions.SCRUB)) {
        Ratios scrub = new Ratios(besideScrub(image, source));
        scrub.require(hasGoals ? Requirements.speeds() : List.of());
        scrub.report(title + "beside a scrub", done);
      }
    }
    Files.deleteIfExists(image.file());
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

  private Ratios wholeJobs(
      TestImage image,
      SourceImage source,
      List<Outcome> others,
      List<Outcome> limits,
      boolean hasGoals)
      throws IOException, InterruptedException {
    try (SourceImage small = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      List<Case> cases = List.of(new ApiCopy(source).unlimited(small));
      List<Outcome> all = new ArrayList<>(measure(options.chosen(cases), image));
      all.addAll(others);
      Ratios ratios = new Ratios(all);
      options.peers().forEach(peer -> ratios.toTime(ApiCopy.NAME, peer.label(), Optional.empty()));
      Optional<Double> most =
          Optional.of(Requirements.JOB_TO_FLOOR)
              .filter(any -> hasGoals && image.sizeBytes() >= Requirements.JOB_BYTES);
      ratios.toFloor(ApiCopy.NAME, Floor.COPY.in(limits), most);
      return ratios;
    }
  }

  private List<Outcome> besideScrub(TestImage image, SourceImage source)
      throws IOException, InterruptedException {
    try (SourceImage small = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      ApiCopy copy = new ApiCopy(source);
      return measure(List.of(copy.withScrub(false, small), copy.withScrub(true, small)), image);
    }
  }

  private List<Outcome> limits(TestImage image) throws InterruptedException {

    List<Case> cases = new ArrayList<>(Floor.parts(image, image, work));
    if (place == BenchOptions.Place.DISK) {
      cases.add(MachineLimit.BUFFERED_WRITE.on(image, work));
      cases.add(MachineLimit.DIRECT_WRITE.on(image, work));
    }
    cases.add(MachineLimit.MEMORY_COPY.on(image, work));
    return measure(cases, image);
  }

  /** Adds the floors to their parts. */
  static Ratios withFloors(List<Outcome> limits) {
    Ratios ratios = new Ratios(limits);
    for (Floor floor : Floor.values()) {
      String name = "floor, " + floor.name().toLowerCase(Locale.ROOT);
      floor.in(limits).ifPresent(cpu -> ratios.add(name, cpu, "cpu s/GiB"));
    }
    return ratios;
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
