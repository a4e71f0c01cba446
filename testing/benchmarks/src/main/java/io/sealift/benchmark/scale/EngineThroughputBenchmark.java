package io.sealift.benchmark.scale;

import io.sealift.benchmark.measure.ChildProcess;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportRequestBuilder;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The speed of decisions in a large cluster. All agents report at once, so the engine always has
 * work. A step decides a batch of reports. Runs in its own process.
 */
final class EngineThroughputBenchmark {
  private static final int SLOTS = 16;
  private static final int MIN_SEGMENTS = 16;
  private static final int MORE_SEGMENTS = 5;
  private static final int TARGETS_PER_JOB = 5;
  private static final int RUNNING_PER_REGION = 5;
  private static final int ACCOUNTS = 20;
  private static final int BATCH = 100;
  private static final Duration HEARTBEAT = Duration.ofSeconds(2);

  private final ClusterSize size;
  private final List<RegionId> regions;
  private final List<AgentId> agents;
  private final StubAgents work = new StubAgents();
  private final JsonMessageCodec<ReportMessage> codec =
      JsonMessageCodec.stamping(ReportMessage.class);
  private final Deque<TaskMessage> published = new ArrayDeque<>();
  private final BrokerlessEngine engine;

  /**
   * The result.
   *
   * @param slowMillis 99 % of all steps took less time
   */
  record Speed(double tasksPerSecond, double slowMillis) {}

  /** The argument is the number of the cluster's images. The result is the speed. */
  public static void main(String[] arguments) throws IOException {
    ClusterSize size = new ClusterSize(Integer.parseInt(arguments[0]));
    ChildProcess.finish(new EngineThroughputBenchmark(size).measure());
  }

  EngineThroughputBenchmark(ClusterSize size) {
    this.size = size;
    this.regions =
        IntStream.range(0, ClusterSize.REGIONS).mapToObj(i -> new RegionId("region-" + i)).toList();
    this.agents =
        IntStream.range(0, size.agents()).mapToObj(i -> new AgentId("agent-" + i)).toList();
    this.engine =
        new BrokerlessEngine(
            new EnginePolicy(
                TARGETS_PER_JOB,
                RUNNING_PER_REGION,
                Duration.ofDays(30),
                CatalogPolicy.DEFAULTS,
                regions.stream().map(Region::configured).toList()));
  }

  Speed measure() throws IOException {
    submitCopies();
    hearAgents();
    var _ = run(size.decidedTasks() / 2);
    return run(size.decidedTasks());
  }

  private void hearAgents() {
    int freeSlots = published.isEmpty() ? SLOTS : 0;
    for (int i = 0; i < agents.size(); i++) {
      engine.heard(
          StubAgents.registration(
              agents.get(i), regions.get(i % regions.size()), SLOTS, freeSlots, engine.now()));
    }
  }

  private Speed run(int tasks) throws IOException {
    List<Long> steps = new ArrayList<>();
    long total = 0;
    int done = 0;
    while (done < tasks) {
      List<byte[]> reports = new ArrayList<>();
      while (reports.size() < BATCH && !published.isEmpty()) {
        reports.add(codec.encode(work.perform(published.remove(), agents.get(0))));
      }
      done += reports.size();
      long start = System.nanoTime();
      List<TaskMessage> next = engine.step(reports);
      long nanos = System.nanoTime() - start;
      steps.add(nanos);
      total += nanos;
      published.addAll(next);
      if (reports.isEmpty() && next.isEmpty()) {
        throw new IOException("the engine has no work left after %d tasks".formatted(done));
      }
      Duration step = Duration.ofNanos(nanos);
      if (engine.now().plus(step).getEpochSecond() / HEARTBEAT.toSeconds()
          != engine.now().getEpochSecond() / HEARTBEAT.toSeconds()) {
        hearAgents();
      }
      engine.pass(step);
    }
    long[] sorted = steps.stream().mapToLong(Long::longValue).sorted().toArray();
    return new Speed(done / (total / 1e9), sorted[sorted.length * 99 / 100] / 1e6);
  }

  /** Submits copies until the wanted number of targets waits and the rest runs. */
  private void submitCopies() throws IOException {
    List<Image> images = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      // If all disks had the same size, all copies would end at the same time.
      int segments = MIN_SEGMENTS + i * MORE_SEGMENTS;
      images.add(
          importImage(new AccountId("account-" + i), regions.get(i % regions.size()), segments));
    }
    int running = ACCOUNTS * regions.size() * RUNNING_PER_REGION;
    int jobs = (size.waitingTargets() + running) / TARGETS_PER_JOB;
    for (int i = 0; i < jobs; i++) {
      Image image = images.get(i % images.size());
      List<TaskMessage> tasks = new ArrayList<>();
      engine.command(image.account(), copy(twin(image), i / images.size()), tasks);
      published.addAll(tasks);
    }
  }

  /** Adds another image of the same disks, so that both can be copied to a region at once. */
  private Image twin(Image image) {
    ImageId id = new ImageId(ImageId.PREFIX + engine.newId());
    Image twin = image.withImageId(id).withVersion(VersionId.unnamed(image.account(), id));
    engine.state.apply(twin.key(), twin);
    return twin;
  }

  private Command copy(Image image, int turn) {
    List<RegionId> others =
        regions.stream().filter(region -> !region.equals(image.region())).toList();
    List<CopyTargetRequest> targets =
        IntStream.range(0, Math.min(TARGETS_PER_JOB, others.size()))
            .mapToObj(i -> others.get((turn * TARGETS_PER_JOB + i) % others.size()))
            .map(CopyTargetRequest::to)
            .toList();
    return new Command.SubmitCopy(
        CopyRequest.of(engine.newId(), image.region().value(), targets)
            .imageId(Optional.of(image.imageId().value()))
            .build());
  }

  private Image importImage(AccountId account, RegionId region, int segments) throws IOException {
    List<TaskMessage> tasks = new ArrayList<>();
    ImportRequest request =
        ImportRequestBuilder.builder()
            .requestToken(engine.newId())
            .region(region.value())
            .name("bench")
            .disks(
                List.of(
                    new ImportRequest.Disk(segments * (64L << 20), DiskDigest.of(new byte[32]))))
            .build();
    CopyJobId job =
        new CopyJobId(
            engine.command(account, new Command.SubmitImport(request, Optional.empty()), tasks));
    perform(tasks);
    TargetCopy target = engine.state.target(new TargetId(job, region)).orElseThrow();
    engine.upload(new TargetId(job, region), account, segments, work, tasks);
    perform(tasks);
    return engine.state.image(target.imageId().orElseThrow()).orElseThrow();
  }

  private void perform(List<TaskMessage> tasks) throws IOException {
    List<byte[]> reports = new ArrayList<>();
    for (TaskMessage task : tasks) {
      reports.add(codec.encode(work.perform(task, agents.get(0))));
    }
    tasks.clear();
    tasks.addAll(engine.step(reports));
  }
}
