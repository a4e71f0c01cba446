package io.sealift.coordinator.decision;

import static io.sealift.coordinator.TestCommands.complete;
import static io.sealift.coordinator.TestCommands.submitImport;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The real deciders on a journal in memory. Agents finish their tasks at once, unless a test stops
 * or holds their region. No thread runs: the engine works only during a call. Safe for use by many
 * threads.
 */
public final class MemoryEngine {
  /** Disks have small blocks, so that a file of 1 MiB has four segments. */
  public static final int BLOCK_BYTES = 64 << 10;

  private static final int SEGMENT_BYTES = 4 * BLOCK_BYTES;

  private final FakeRegions cluster;
  private final TestName regions;
  private BiConsumer<String, Optional<Entity>> follower = (key, entity) -> {};
  private int followed;
  private volatile Duration lag = Duration.ZERO;

  public MemoryEngine(EnginePolicy policy) {
    cluster = new FakeRegions(policy);
    cluster.ids = new RandomIdSource();
    regions = new TestName(cluster);
  }

  /** Restarts with these settings. The follower gets the whole journal, and each later record. */
  public synchronized void restart(EnginePolicy policy, BiConsumer<String, Optional<Entity>> next) {
    cluster.takeOver(policy);
    follower = next;
    followed = 0;
    work();
  }

  /** Lets the engine and the agents do all that they can do now. */
  public synchronized void work() {
    cluster.now = Instant.now().minus(lag);
    regions.work();
    cluster
        .journal
        .subList(followed, cluster.journal.size())
        .forEach(record -> follower.accept(record.getKey(), record.getValue()));
    followed = cluster.journal.size();
  }

  /** Takes these steps as if they had been taken a while ago. */
  public void ago(Duration age, Runnable steps) {
    lag = age;
    work();
    steps.run();
    lag = Duration.ZERO;
    work();
  }

  public synchronized void put(Entity entity) {
    cluster.state.apply(entity.key(), entity);
    cluster.journal.add(Map.entry(entity.key(), Optional.of(entity)));
  }

  public CommandOutcome decide(AccountId account, Command command) {
    return decide(account, command, Optional.empty(), Conditions.NONE);
  }

  /** Decides a command that an access key has sent. */
  public synchronized CommandOutcome decide(
      AccountId account, Command command, Optional<String> accessKeyId, Conditions conditions) {
    CommandOutcome outcome =
        cluster.command(
            new CommandMessage(
                "c-" + cluster.next(), account, command, accessKeyId, Optional.of(conditions)));
    if (!conditions.dryRun()
        && outcome.refusal().isEmpty()
        && outcome
            .importAnswer()
            .filter(
                answer -> EnumSet.of(Outcome.NEW_VERSION, Outcome.FILLS).contains(answer.outcome()))
            .isPresent()) {
      useSmallBlocks(new CopyJobId(outcome.subject().orElseThrow()));
    }
    work();
    return outcome;
  }

  private void useSmallBlocks(CopyJobId job) {
    for (SnapshotId id : cluster.state.targets(cluster.job(job)).get(0).snapshots()) {
      cluster.state.snapshot(id).map(MemoryEngine::withSmallBlocks).ifPresent(this::put);
    }
  }

  private static Entity withSmallBlocks(Snapshot disk) {
    ObjectNode json = StrictJson.mapper().valueToTree(disk);
    json.putPOJO(
        "geometry", new SnapshotGeometry(disk.geometry().sizeBytes(), BLOCK_BYTES, SEGMENT_BYTES));
    return read(json.toString(), Snapshot.class);
  }

  private static <T> T read(String json, Class<T> type) {
    try {
      return StrictJson.mapper().readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public synchronized Snapshot snapshot(SnapshotId id) {
    return cluster.state.snapshot(id).orElseThrow();
  }

  public synchronized void report(ReportMessage report) {
    cluster.report(report);
    work();
  }

  /** Imports the next version of a name: 1 MiB, with 100 bytes of data in each segment. */
  public synchronized Image imported(AccountId account, String region, String name) {
    String request =
        """
        {"requestToken":"t-%s","region":"%s","name":"%s",\
        "disks":[{"sizeBytes":1048576,"digest":"%s"}]}\
        """
            .formatted(cluster.next(), region, name, TestDigests.of(cluster.next()));
    CommandOutcome outcome = decide(account, submitImport(read(request, ImportRequest.class)));
    CopyJobId job = new CopyJobId(outcome.subject().orElseThrow(() -> new AssertionError(outcome)));
    TargetCopy target = cluster.target(job, new RegionId(region));
    List.of(0, 1, 2, 3)
        .forEach(segment -> cluster.upload(target, target.snapshots().get(0), segment));
    decide(account, complete(target, 0, 1, 2, 3));
    return cluster.image(target);
  }

  /** The region's agents are silent from now on. */
  public synchronized void stop(String region) {
    RegionId id = new RegionId(region);
    regions.down.add(id);
    cluster.decider().agentLeft(new QualifiedAgentId(id, new AgentId("agent-" + region)));
  }

  /** The region's agents are heard, but finish no task from now on. */
  public synchronized void hold(String region) {
    regions.slow.add(new RegionId(region));
  }

  /** Ends {@link #stop} and {@link #hold}. */
  public synchronized void recover(String region) {
    regions.down.remove(new RegionId(region));
    regions.slow.remove(new RegionId(region));
    work();
  }

  public synchronized boolean isStopped(RegionId region) {
    return regions.down.contains(region);
  }

  /** Finishes this many tasks of a held region. */
  public synchronized void finish(String region, int tasks) {
    for (int i = 0; i < tasks; i++) {
      regions.stores.perform(take(region));
      work();
    }
  }

  /** Fails the next task of a held region, with the message "because". */
  public synchronized void fail(String region, FailureCode code) {
    cluster.fail(take(region), code);
    work();
  }

  /** The next task of a held region is a verification. It finds damage. */
  public synchronized void findDamage(String region) {
    new TestDamage(cluster).answer((TaskMessage.VerifySnapshots) take(region), true);
    work();
  }

  private TaskMessage take(String region) {
    TaskMessage task =
        cluster.tasks.stream()
            .filter(each -> each.head().region().value().equals(region))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no task for " + region));
    // In a slow test, the engine has published the held task again meanwhile.
    List<TaskMessage> attempts =
        cluster.tasks.stream()
            .filter(each -> each.head().taskId().equals(task.head().taskId()))
            .toList();
    cluster.tasks.removeAll(attempts);
    return attempts.getLast();
  }

  /** Removes all jobs from the journal, and returns them as records of the archive. */
  public synchronized List<ArchivedJobOrOperation> archiveJobs() {
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    regions.jobs().forEach(job -> changes.archive(ArchivedJobOrOperation.of(cluster.state, job)));
    cluster.journal.addAll(changes.records().entrySet());
    work();
    return changes.archived();
  }
}
