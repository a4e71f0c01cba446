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
import io.sealift.benchmark.product.AgentCopy;
import io.sealift.benchmark.product.ApiCopy;
import io.sealift.benchmark.product.BenchAgent;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.product.TaskTopic;
import io.sealift.kafka.KafkaSettings;
import io.sealift.kafka.TopicProvisioner;
import io.sealift.site.broker.EmbeddedKafka;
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
 * agents and other programs, the machine's limits, whole jobs, and commands. The cluster is stopped
 * during the first two groups, because even an idle cluster polls for tasks.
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
      List<Outcome> copies = agents(image, source);
      // Measured after the agents, because these cases would distort the JIT compiler's profiles of
      // copies.
      List<Outcome> limits = isRandom ? limits(image) : List.of();
      withFloors(limits).report(title + "limits", done);
      agentRatios(new Ratios(copies), limits, hasGoals).report(title + "agents", done);
      cluster.resume();
      wholeJobs(image, source, limits, hasGoals).report(title + "whole jobs", done);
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

  @SuppressWarnings("try") // The agents only have to run.
  private List<Outcome> agents(TestImage image, SourceImage source)
      throws IOException, InterruptedException {
    Path copies = Files.createDirectories(work.resolve("copies"));
    // These agents have their own broker, and no coordinator, because it would delete snapshots
    // that
    // it does not know. The source region uses the store of the cluster.
    Path home = work.resolve("agents");
    try (EmbeddedKafka broker =
        new EmbeddedKafka(Files.createDirectories(home.resolve("kafka")), 0)) {
      KafkaSettings kafka = KafkaSettings.of(broker.bootstrapServers());
      new TopicProvisioner(kafka.admin())
          .provision(List.of(BenchCluster.SOURCE, BenchCluster.TARGET), (short) 1);
      try (BenchAgent from =
              BenchAgent.start(BenchCluster.SOURCE, cluster.region(BenchCluster.SOURCE), kafka);
          BenchAgent to = BenchAgent.start(BenchCluster.TARGET, home.resolve("target"), kafka);
          TaskTopic topic = new TaskTopic(kafka)) {
        List<Case> cases = new ArrayList<>();
        List<Outcome> missing = new ArrayList<>();
        cases.add(new AgentCopy(source, topic).asCase());
        for (Peer peer : options.peers()) {
          if (peer.missing().isPresent()) {
            missing.add(new Outcome.NotMeasured(peer.label(), peer.missing().get()));
          } else {
            cases.add(peer.copy(image.file(), copies));
          }
        }
        List<Outcome> outcomes = new ArrayList<>(measure(options.chosen(cases), image));
        outcomes.addAll(missing);
        return outcomes;
      }
    }
  }

  private static Ratios agentRatios(Ratios ratios, List<Outcome> limits, boolean hasGoals) {
    ratios.toFloor(
        AgentCopy.NAME,
        Floor.COPY.in(limits),
        Optional.of(Requirements.AGENTS_TO_FLOOR).filter(any -> hasGoals));
    ratios.toTime(AgentCopy.NAME, Peer.SOCAT.label(), Optional.empty());
    ratios.toTime(AgentCopy.NAME, Peer.OPENSSL.label(), Optional.empty());
    ratios.require(hasGoals ? Requirements.speeds() : List.of());
    return ratios;
  }

  private Ratios wholeJobs(
      TestImage image, SourceImage source, List<Outcome> limits, boolean hasGoals)
      throws IOException, InterruptedException {
    try (SourceImage small = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      List<Case> cases = List.of(new ApiCopy(source).unlimited(small));
      Ratios ratios = new Ratios(measure(options.chosen(cases), image));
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
