package io.sealift.system.simulation.request;

import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.lifecycle.SnapshotHealthUpdater;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.FailureCode;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The regions' agents, stores and key rings, and their faults. Confined to one thread. */
final class Sites {
  static final List<RegionId> REGIONS = List.of(NORTH, SOUTH, WEST, new RegionId("east-1"));

  private static final int MAX_ROUNDS = 50;

  final TestStores stores;

  private final FakeRegions cluster;
  private final Set<RegionId> down = new HashSet<>();
  private final Map<RegionId, Integer> lostStores = new HashMap<>();
  private final Map<RegionId, Instant> lastHeard = new HashMap<>();
  private Map<RegionId, Instant> lastHeardInBackup = Map.of();

  Sites(FakeRegions cluster) {
    this.cluster = cluster;
    stores = new TestStores(cluster);
  }

  /** The agents register, and the engine makes the decisions that need no agent's work. */
  void settle() {
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    for (RegionId region : REGIONS) {
      if (cluster.state.regions().contains(region) && !down.contains(region)) {
        register(changes, region);
      }
    }
    cluster.decided(changes);
    for (int round = 0; round < MAX_ROUNDS; round++) {
      cluster.pass(Duration.ZERO);
      if (cluster.last.isEmpty()) {
        return;
      }
    }
    throw new AssertionError("the engine writes without end: " + cluster.last.records());
  }

  private void register(BatchChanges changes, RegionId region) {
    var store =
        new StoreIdentity(
            new StoreId("st-" + lostStores.getOrDefault(region, 0)), Optional.empty());
    var agent =
        TestAgents.agent("agent-1", region, 4, 4, new TestAgents.Store(store, 1, 2), cluster.now);
    if (cluster.decider().acceptsStore(changes, agent, cluster.now)) {
      cluster.decider().agentRegistered(agent, cluster.now);
      lastHeard.put(region, cluster.now);
    } else {
      var offer =
          new AgentMessage.StoreOffered(agent.agentId(), region, Optional.of(store), cluster.now);
      cluster.decider().storeOffered(changes, offer, cluster.now);
    }
  }

  boolean isSilentFor(RegionId region, long seconds) {
    return !lastHeard.getOrDefault(region, Instant.EPOCH).plusSeconds(seconds).isAfter(cluster.now);
  }

  /** Finishes up to this many tasks. */
  void work(int tasks) {
    for (int done = 0; done < tasks; done++) {
      Optional<TaskMessage> next = nextTask();
      if (next.isEmpty()) {
        settle();
        next = nextTask();
      }
      if (next.isEmpty()) {
        return;
      }
      cluster.tasks.remove(next.get());
      perform(next.get());
    }
  }

  private Optional<TaskMessage> nextTask() {
    cluster.tasks.removeIf(task -> cluster.state.task(task.head().taskId()).isEmpty());
    return cluster.tasks.stream()
        .filter(task -> !down.contains(task.head().region()))
        .filter(task -> !RegionStore.isMissing(cluster.state, task.head().region()))
        .findFirst();
  }

  private void perform(TaskMessage task) {
    if (task instanceof TaskMessage.ChangeKey change
        && cluster.state.key(change.keyId()).isPresent()) {
      changeKey(change, cluster.state.key(change.keyId()).orElseThrow().description());
    } else {
      stores.perform(task);
    }
  }

  private void changeKey(TaskMessage.ChangeKey task, KeyDescription key) {
    var change = (Operation.KeyChange) cluster.operation(task.head().jobId()).kind();
    KeyState state = change.stateAfter(key);
    boolean isPending = state == KeyState.PENDING_DELETION;
    var changed =
        new KeyDescription(
            key.keyId(),
            key.region(),
            key.owner(),
            state,
            key.version(),
            key.description(),
            key.createdAt(),
            Optional.of(cluster.now.plus(Duration.ofDays(30))).filter(_ -> isPending),
            key.rotation(),
            key.revision() + 1,
            Optional.of(key.stateWithoutDeletion()).filter(_ -> isPending));
    cluster.report(
        new ReportMessage.KeyChanged(task.head(), cluster.attempt(), TestStores.AGENT, changed));
  }

  void failTask() {
    nextTask()
        .filter(TaskMessage.PrepareTarget.class::isInstance)
        .ifPresent(task -> {
          cluster.tasks.remove(task);
          cluster.fail(task, FailureCode.KEY_NOT_FOUND);
        });
  }

  void stop(RegionId region) {
    down.add(region);
    cluster.decider().agentLeft(new QualifiedAgentId(region, TestStores.AGENT));
  }

  void startAll() {
    down.clear();
  }

  void loseStore(RegionId region) {
    lostStores.merge(region, 1, Integer::sum);
    cluster.state.snapshots().in(region).forEach(disk -> stores.delete(disk.snapshotId()));
  }

  void loseKeyRing(RegionId region) {
    cluster.report(
        new ReportMessage.KeyRingChecked(
            TestStores.AGENT,
            region,
            KeyRingRecord.of(cluster.state, region).givenUpAt(),
            Optional.empty(),
            Optional.of(new UntrustedText("no ring")),
            true,
            Optional.empty(),
            false));
  }

  void damage(Snapshot disk) {
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    new SnapshotHealthUpdater(cluster.context(changes)).markDamaged(disk, "a flipped bit");
  }

  void backUp() {
    stores.backUp();
    lastHeardInBackup = Map.copyOf(lastHeard);
  }

  /** The restored journal counts an absence from the time that the backup has recorded. */
  void restore() {
    stores.restore();
    lastHeard.clear();
    lastHeard.putAll(lastHeardInBackup);
  }
}
