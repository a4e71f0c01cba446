package io.sealift.benchmark.scale;

import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.measure.ChildProcess;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.WorkDirectory;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.net.kafka.KafkaSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Measures the limits of a large cluster. */
public record ScaleBenchmark(ClusterSize size, Consumer<String> progress) {
  private static final double GIB = 1L << 30;
  private static final double KIB = 1L << 10;

  public void measure(Path parent, Consumer<ResultGroup> done)
      throws IOException, InterruptedException {
    ResultGroupBuilder values = new ResultGroupBuilder(List.of());
    try (WorkDirectory work = new WorkDirectory(parent)) {
      measureIn(work.path(), values);
    }
    String title =
        "%,d images; %d regions, %,d agents, %,d waiting targets"
            .formatted(size.images(), ClusterSize.REGIONS, size.agents(), size.waitingTargets());
    values.judgedIf(size.hasGoals()).report(title, done);
  }

  private void measureIn(Path work, ResultGroupBuilder values)
      throws IOException, InterruptedException {
    progress.accept("creating a journal with %,d images".formatted(size.images()));
    try (EmbeddedKafka broker = new EmbeddedKafka(work.resolve("kafka"), 0)) {
      String servers = broker.bootstrapServers();
      Path region;
      List<String> agentCommand;
      try (BenchCluster cluster =
          BenchCluster.start(work.resolve("cluster"), Optional.of(servers))) {
        // The journal then contains an example of an import, and one of a copy.
        SourceImage.importInto(cluster, new ImageMaker(work).random(64 << 20))
            .copy(Optional.empty());
        region = cluster.region(BenchCluster.SOURCE);
        agentCommand = cluster.agentCommand(BenchCluster.SOURCE);
      }
      KafkaSettings kafka = KafkaSettings.of(servers);
      JournalTemplate.read(kafka).fill(kafka, size.images());
      measureCoordinators(servers, region.resolve("coordinator").toString(), values);
      measureDecisions(values);
      measureIntake(servers, values);
      progress.accept("an agent at rest");
      IdleAgentBenchmark.fill(region, size.snapshots());
      values.add(
          "agent at rest",
          IdleAgentBenchmark.percentOfCore(agentCommand, work, size),
          "% of a core",
          1);
    }
  }

  private void measureDecisions(ResultGroupBuilder values)
      throws IOException, InterruptedException {
    progress.accept("decisions");
    EngineThroughputBenchmark.Speed speed =
        ChildProcess.run(
            EngineThroughputBenchmark.Speed.class,
            EngineThroughputBenchmark.class,
            size.coordinatorOptions(),
            Integer.toString(size.images()));
    values.add("decided tasks", speed.tasksPerSecond(), "tasks/s");
    values.require(new Requirement.Limit("decided tasks", false, 5_000));
    values.add("99 % of decisions take at most", speed.slowMillis(), "ms", 50);
  }

  private void measureIntake(String kafka, ResultGroupBuilder values)
      throws IOException, InterruptedException {
    int agents = size.joiningAgents();
    progress.accept("%d agents join a region".formatted(agents));
    TaskIntakeBenchmark.WaitTimes waits =
        ChildProcess.run(
            TaskIntakeBenchmark.WaitTimes.class,
            TaskIntakeBenchmark.class,
            "-Xmx3g",
            kafka,
            Integer.toString(agents));
    values.add("a new agent waits for work", waits.longestSeconds(), "s", 5);
    values.add("until all agents are fully busy", waits.allSeconds(), "s");
  }

  private void measureCoordinators(String kafka, String directory, ResultGroupBuilder values)
      throws IOException, InterruptedException {
    progress.accept("starting a coordinator");
    try (ChildProcess owner =
        ChildProcess.start(
            CoordinatorStartupBenchmark.class, size.coordinatorOptions(), kafka, directory)) {
      CoordinatorStartupBenchmark.StartupResult start =
          owner.result(CoordinatorStartupBenchmark.StartupResult.class);
      values.add("coordinator start", start.seconds(), "s");
      values.add("its heap", start.heapBytes() / GIB, "GiB", 8);
      values.add("heap for each image", start.heapBytes() / KIB / size.images(), "KiB", 5);
      progress.accept("a standby takes over");
      double seconds =
          ChildProcess.run(
              Double.class,
              CoordinatorStartupBenchmark.Takeover.class,
              size.coordinatorOptions(),
              kafka,
              directory,
              Long.toString(owner.process().pid()));
      values.add("a standby takes over", seconds, "s", 3);
    }
  }
}
