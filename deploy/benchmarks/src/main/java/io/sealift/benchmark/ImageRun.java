package io.sealift.benchmark;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.image.TestImage;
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
 * Measures copies of one image after the other, in one place. The cluster is stopped while the
 * other programs run, because even an idle cluster polls for tasks.
 */
record ImageRun(
    BenchOptions options,
    Rounds rounds,
    BenchOptions.Place place,
    Path work,
    BenchCluster cluster) {
  private static final long GIB = 1L << 30;

  void measure(TestImage image, Consumer<Group> done) throws IOException, InterruptedException {
    String title =
        "%s image of %d GiB, in %s: "
            .formatted(
                image.kind(), image.sizeBytes() / GIB, place.name().toLowerCase(Locale.ROOT));

    try (SourceImage source = SourceImage.importInto(cluster, image)) {
      cluster.stop();
      List<Outcome> others = otherPrograms(image);

      cluster.resume();
      wholeJobs(image, source, others).report(title + "copies", done);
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

  private Ratios wholeJobs(TestImage image, SourceImage source, List<Outcome> others)
      throws IOException, InterruptedException {
    try (SourceImage small = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      List<Case> cases = List.of(new ApiCopy(source).unlimited(small));
      List<Outcome> all = new ArrayList<>(measure(options.chosen(cases), image));
      all.addAll(others);
      Ratios ratios = new Ratios(all);
      options.peers().forEach(peer -> ratios.toTime(ApiCopy.NAME, peer.label(), Optional.empty()));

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
