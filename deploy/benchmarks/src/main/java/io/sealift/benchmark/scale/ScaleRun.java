package io.sealift.benchmark.scale;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.measure.Group;
import io.sealift.benchmark.measure.Ratios;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.WorkDirectory;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.kafka.KafkaSettings;
import io.sealift.site.broker.EmbeddedKafka;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures the limits of a large cluster.
 *
 * @param quick measures a tenth of the size
 */
public record ScaleRun(boolean quick, Consumer<String> progress) {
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

  public void measure(Path parent, Consumer<Group> done) throws IOException, InterruptedException {
    Ratios values = new Ratios(List.of());
    try (WorkDirectory work = new WorkDirectory(parent)) {
      measureIn(work.path(), values);
    }
    String title =
        "%,d images; 30 regions, %,d agents, %,d waiting targets"
            .formatted(size(1_000_000), size(1_000), size(100_000));
    values.report(title, done);
  }

  private void measureDecisions(Ratios values) throws IOException, InterruptedException {
    progress.accept("decisions");
    Decisions.Speed speed =
        ChildProcess.run(
            Decisions.Speed.class,
            Decisions.class,
            LARGE_COORDINATOR,
            Integer.toString(size(1_000)),
            Integer.toString(size(100_000)));
    values.add("decided tasks", speed.tasksPerSecond(), "tasks/s");
    values.require(List.of(new Requirement.Limit("decided tasks", false, 5_000)));
    values.add("99 % of decisions take at most", speed.slowMillis(), "ms", 50);
  }

  private void measureIn(Path work, Ratios values) throws IOException, InterruptedException {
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
        measureCoordinators(servers, region.resolve("coordinator").toString(), images, values);
        measureDecisions(values);
        measureIntake(servers, values);
        progress.accept("an agent at rest");
        resting.proceed();
        values.add("agent at rest", resting.result(Double.class), "% of a core", 1);
      }
    }
  }

  private void measureIntake(String kafka, Ratios values) throws IOException, InterruptedException {
    int agents = size(900);
    progress.accept("%d agents join a region".formatted(agents));
    AgentIntake.Waits waits =
        ChildProcess.run(
            AgentIntake.Waits.class, AgentIntake.class, "-Xmx3g", kafka, Integer.toString(agents));
    values.add("a new agent waits for work", waits.longestSeconds(), "s", 5);
    values.add("until all agents are fully busy", waits.allSeconds(), "s");
  }

  private void measureCoordinators(String kafka, String directory, int images, Ratios values)
      throws IOException, InterruptedException {
    progress.accept("starting a coordinator");
    try (ChildProcess owner =
        ChildProcess.start(CoordinatorStart.class, LARGE_COORDINATOR, kafka, directory)) {
      CoordinatorStart.Start start = owner.result(CoordinatorStart.Start.class);
      values.add("coordinator start", start.seconds(), "s");
      values.add("its heap", start.heapBytes() / GIB, "GiB", 8);
      values.add("heap for each image", start.heapBytes() / KIB / images, "KiB", 5);
      progress.accept("a standby takes over");
      double seconds =
          ChildProcess.run(
              Double.class,
              CoordinatorStart.Takeover.class,
              LARGE_COORDINATOR,
              kafka,
              directory,
              Long.toString(owner.process().pid()));
      values.add("a standby takes over", seconds, "s", 3);
    }
  }

  /** Imports an image and copies it, so that the journal contains an example of each. */
  private static void copyOneImage(Path directory, String kafka, ImageMaker maker)
      throws IOException, InterruptedException {
    try (BenchCluster cluster = BenchCluster.start(directory, Optional.of(kafka))) {
      SourceImage source = SourceImage.importInto(cluster, maker.random(64 << 20));
      var unused = source.copy(Optional.empty());
    }
  }
}
