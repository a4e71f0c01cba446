package io.sealift.benchmark.scale;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.measure.Group;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.WorkDirectory;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.kafka.KafkaSettings;
import io.sealift.site.broker.EmbeddedKafka;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Measures the limits of a large cluster.
 *
 * @param quick measures a tenth of the size
 */
public record ScaleRun(boolean quick, Consumer<String> progress) {
  private static final String START = "coordinator start, s";
  private static final String HEAP = "its heap, GiB";
  private static final String PER_IMAGE = "heap for each image, KiB";
  private static final String TAKEOVER = "a standby takes over, s";
  private static final String AT_REST = "agent at rest, % of a core";
  private static final String FIRST_TASK = "a new agent waits for work, s";
  private static final String ALL_BUSY = "until all agents are fully busy, s";
  private static final String TASKS = "decided tasks per second";
  private static final String SLOW = "99 % of decisions take at most, ms";

  private static final double GIB = 1L << 30;
  private static final double KIB = 1L << 10;

  /** The options that docs/operations/run.md recommends. */
  private static final String LARGE_COORDINATOR =
      "-Xms8g -Xmx8g -XX:+UseTransparentHugePages -XX:MaxTenuringThreshold=0";

  /** The heap and the collector of the launcher. {@link ChildProcess} adds its other options. */
  private static final String AGENT = "-XX:+UseSerialGC -Xms96m -Xmn32m -Xmx1g";

  /**
   * How long the agent runs before it counts as at rest. The other measurements run meanwhile. Java
   * compiles code after about 250 calls, and an idle agent makes most calls every two seconds.
   */
  private static final int SETTLE_SECONDS = 600;

  /** The result then includes some work of the compiler. */
  private static final int QUICK_SETTLE_SECONDS = 120;

  private int size(int full) {
    return quick ? full / 10 : full;
  }

  public Group measure(Path parent) throws IOException, InterruptedException, TimeoutException {
    List<Outcome> outcomes = new ArrayList<>();
    try (WorkDirectory work = new WorkDirectory(parent)) {
      measureIn(work.path(), outcomes);
    }
    String title =
        "%,d images; 30 regions, %,d agents, %,d waiting targets"
            .formatted(size(1_000_000), size(1_000), size(100_000));
    return new Group(title, outcomes, requirements());
  }

  private static List<Requirement> requirements() {
    return List.of(
        new Requirement.Limit(HEAP, true, 8),
        new Requirement.Limit(PER_IMAGE, true, 5),
        new Requirement.Limit(TAKEOVER, true, 3),
        new Requirement.Limit(AT_REST, true, 1),
        new Requirement.Limit(FIRST_TASK, true, 5),
        new Requirement.Limit(TASKS, false, 5_000),
        new Requirement.Limit(SLOW, true, 50));
  }

  private void measureDecisions(List<Outcome> outcomes)
      throws IOException, InterruptedException, TimeoutException {
    progress.accept("decisions");
    Decisions.Speed speed =
        ChildProcess.run(
            Decisions.Speed.class,
            Decisions.class,
            LARGE_COORDINATOR,
            Integer.toString(size(1_000)),
            Integer.toString(size(100_000)));
    outcomes.add(new Outcome.Value(TASKS, speed.tasksPerSecond(), "tasks/s"));
    outcomes.add(new Outcome.Value(SLOW, speed.slowMillis(), "ms"));
  }

  private void measureIn(Path work, List<Outcome> outcomes)
      throws IOException, InterruptedException, TimeoutException {
    int images = size(1_000_000);
    progress.accept("creating a journal with %,d images".formatted(images));
    try (EmbeddedKafka broker = new EmbeddedKafka(work.resolve("kafka"), 0)) {
      String servers = broker.bootstrapServers();
      Path cluster = work.resolve("cluster");
      copyOneImage(cluster, servers, new ImageMaker(work));
      Path region = cluster.resolve("regions").resolve(BenchCluster.SOURCE.value());
      AgentAtRest.fill(region, size(100_000));
      String settle = Integer.toString(quick ? QUICK_SETTLE_SECONDS : SETTLE_SECONDS);
      try (ChildProcess resting =
          ChildProcess.start(AgentAtRest.class, AGENT, servers, region.toString(), settle)) {
        KafkaSettings kafka = KafkaSettings.of(servers);
        JournalTemplate.read(kafka).fill(kafka, images);
        measureCoordinators(servers, region.resolve("coordinator").toString(), images, outcomes);
        measureDecisions(outcomes);
        measureIntake(servers, outcomes);
        progress.accept("an agent at rest");
        resting.proceed();
        outcomes.add(new Outcome.Value(AT_REST, resting.result(Double.class), "%"));
      }
    }
  }

  private void measureIntake(String kafka, List<Outcome> outcomes)
      throws IOException, InterruptedException, TimeoutException {
    int agents = size(900);
    progress.accept("%d agents join a region".formatted(agents));
    AgentIntake.Waits waits =
        ChildProcess.run(
            AgentIntake.Waits.class, AgentIntake.class, "-Xmx3g", kafka, Integer.toString(agents));
    outcomes.add(new Outcome.Value(FIRST_TASK, waits.longestSeconds(), "s"));
    outcomes.add(new Outcome.Value(ALL_BUSY, waits.allSeconds(), "s"));
  }

  private void measureCoordinators(
      String kafka, String directory, int images, List<Outcome> outcomes)
      throws IOException, InterruptedException, TimeoutException {
    progress.accept("starting a coordinator");
    try (ChildProcess owner =
        ChildProcess.start(CoordinatorStart.class, LARGE_COORDINATOR, kafka, directory)) {
      CoordinatorStart.Start start = owner.result(CoordinatorStart.Start.class);
      outcomes.add(new Outcome.Value(START, start.seconds(), "s"));
      outcomes.add(new Outcome.Value(HEAP, start.heapBytes() / GIB, "GiB"));
      outcomes.add(new Outcome.Value(PER_IMAGE, start.heapBytes() / KIB / images, "KiB"));
      progress.accept("a standby takes over");
      double seconds =
          ChildProcess.run(
              Double.class,
              Takeover.class,
              LARGE_COORDINATOR,
              kafka,
              directory,
              Long.toString(owner.process().pid()));
      outcomes.add(new Outcome.Value(TAKEOVER, seconds, "s"));
    }
  }

  /** Imports an image and copies it, so that the journal contains an example of each. */
  private static void copyOneImage(Path directory, String kafka, ImageMaker maker)
      throws IOException, InterruptedException, TimeoutException {
    try (BenchCluster cluster = BenchCluster.start(directory, Optional.of(kafka))) {
      SourceImage source = SourceImage.importInto(cluster, maker.random(64 << 20));
      var unused = source.copy(Optional.empty());
    }
  }
}
