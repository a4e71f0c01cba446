package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.RefusedRequest;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.AgentTask.Segment;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The owner's live state is the one that the full and the compacted journal give, with every index.
 */
@Tag("gate")
class ReplayTest {
  private static final int BATCHES_PER_CHECK = 10;

  private final List<Map.Entry<String, Optional<Entity>>> journal = new ArrayList<>();
  private int batches;

  static LongStream seeds() {
    return LongStream.of(Long.getLong("sealift.simulation.seed", 1_000));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theLiveStateIsTheReplayedOneAndUndoLeavesNoTrace(long seed) {
    CheckedCluster.simulate(
        seed,
        CheckedCluster.Size.USUAL,
        cluster -> {
          cluster
              .model
              .view
              .entities()
              .forEach((key, entity) -> journal.add(Map.entry(key, Optional.of(entity))));
          cluster.observer = records -> check(cluster, records);
          cluster.run();
        });
    assertThat(batches).isGreaterThan(10 * BATCHES_PER_CHECK);
  }

  private void check(CheckedCluster cluster, Map<String, Optional<Entity>> records) {
    journal.addAll(records.entrySet());
    if (++batches % BATCHES_PER_CHECK != 0) {
      return;
    }
    ClusterState live = cluster.office.committingState().orElseThrow();
    Map<String, Optional<Entity>> byFirst = new LinkedHashMap<>();
    Map<String, Optional<Entity>> byLast = new LinkedHashMap<>();
    for (var record : journal) {
      byFirst.put(record.getKey(), record.getValue());
      byLast.remove(record.getKey());
      byLast.put(record.getKey(), record.getValue());
    }
    ClusterState full = replayed(journal);
    assertSame(live, full, "the full journal");
    assertSame(live, replayed(byLast.entrySet()), "the compacted journal");
    assertSame(live, replayed(byFirst.entrySet()), "the last values in the order of creation");
    decideAndUndo(cluster, full, live);
  }

  private static ClusterState replayed(Collection<Map.Entry<String, Optional<Entity>>> records) {
    ClusterState state = new ClusterState();
    records.forEach(record -> state.apply(record.getKey(), record.getValue().orElse(null)));
    return state;
  }

  private static void decideAndUndo(
      CheckedCluster cluster, ClusterState state, ClusterState untouched) {
    EngineDecider decider = decider(cluster);
    Instant now = cluster.simulation.now();
    BatchChanges changes = new BatchChanges(state, now);
    for (RegionId region : cluster.size.regions()) {
      cluster
          .roles
          .broker()
          .read(Topics.DEFAULT.reports(region), 0)
          .forEach(record -> decider.report(changes, DenseFaults.decode(record), now));
    }
    undo(changes, untouched);
    BatchChanges later = new BatchChanges(state, now.plus(Duration.ofDays(8)));
    askForEverythingAgain(cluster, decider, later);
    decider.advance(later, now);
    assertThat(later.isEmpty()).isFalse();
    undo(later, untouched);
  }

  private static void undo(BatchChanges changes, ClusterState untouched) {
    changes.undo(BatchChanges.Savepoint.START);
    assertThat(changes.isEmpty()).isTrue();
    assertSame(changes.state(), untouched, "undone");
  }

  private static EngineDecider decider(CheckedCluster cluster) {
    EngineDecider decider =
        new EngineDecider(
            TestPolicies.defaults(Set.copyOf(cluster.size.regions())),
            cluster.ids,
            TestSigner.SIGNER.verifier());
    Instant now = cluster.simulation.now();
    for (RegionId region : CheckedCluster.Size.USUAL.regions()) {
      decider.agentRegistered(TestAgents.agent("agent-1", region, 4, 4, now), now);
    }
    return decider;
  }

  private static void askForEverythingAgain(
      CheckedCluster cluster, EngineDecider decider, BatchChanges changes) {
    Instant now = cluster.simulation.now();
    for (UserRequests.Input input : cluster.requests.sent) {
      if (input instanceof UserRequests.FromApi api) {
        CommandMessage asked = api.message();
        String id = "again-" + cluster.ids.next();
        decider.command(
            changes,
            new CommandMessage(id, asked.account(), asked.command(), Optional.empty()),
            now);
      } else if (input instanceof UserRequests.FromKafka kafka) {
        decider.request(
            changes,
            kafka.account(),
            kafka.request(),
            new RefusedRequest.RecordPosition(0, 7, Optional.empty()),
            now);
      }
    }
  }

  private static void assertSame(ClusterState live, ClusterState replayed, String where) {
    assertThat(entities(replayed)).as(where).isEqualTo(entities(live));
    assertThat(replayed.openWork().openTargets())
        .as(where)
        .isEqualTo(live.openWork().openTargets());
    for (TargetCopy target : live.all(TargetCopy.class, TargetCopy.KIND)) {
      assertThat(replayed.openWork().pending(target.id()))
          .as(where)
          .isEqualTo(live.openWork().pending(target.id()));
    }
    for (AgentTask task : live.all(AgentTask.class, AgentTask.KIND)) {
      assertThat(replayed.openWork().tasksOf(task.targetId()))
          .as(where)
          .containsExactlyElementsOf(live.openWork().tasksOf(task.targetId()));
      if (task.work() instanceof AgentTask.Segment work) {
        Segment ref = new Segment(work.snapshotId(), work.segment());
        assertThat(replayed.openWork().taskFor(ref))
            .as(where)
            .isEqualTo(live.openWork().taskFor(ref));
      }
    }
    assertThat(replayed.queue().next(Integer.MAX_VALUE))
        .as(where)
        .isEqualTo(live.queue().next(Integer.MAX_VALUE));
    for (var region : CheckedCluster.Size.USUAL.regions()) {
      assertThat(replayed.openWork().dispatchedSegments(region))
          .as(where)
          .isEqualTo(live.openWork().dispatchedSegments(region));
    }
    for (Snapshot snapshot : live.all(Snapshot.class, Snapshot.KIND)) {
      var id = snapshot.snapshotId();
      assertThat(replayed.segments().of(id)).as(where).isEqualTo(live.segments().of(id));
      assertThat(replayed.segments().plainBytes(id))
          .as(where)
          .isEqualTo(live.segments().plainBytes(id));
      assertThat(replayed.segments().storedBytes(id))
          .as(where)
          .isEqualTo(live.segments().storedBytes(id));
      assertThat(replayed.openWork().openTargetOf(id))
          .as(where)
          .isEqualTo(live.openWork().openTargetOf(id));
    }
    assertSameQueues(live, replayed, where);
  }

  private static void assertSameQueues(ClusterState live, ClusterState replayed, String where) {
    assertThat(queues(replayed)).as(where).isEqualTo(queues(live));
    assertThat(replayed.openWork().uploading()).as(where).isEqualTo(live.openWork().uploading());
    for (var region : CheckedCluster.Size.USUAL.regions()) {
      assertThat(queues(replayed, region)).as(where).isEqualTo(queues(live, region));
    }
    for (Snapshot snapshot : live.all(Snapshot.class, Snapshot.KIND)) {
      var id = snapshot.snapshotId();
      assertThat(replayed.references().copiesOf(id))
          .as(where)
          .containsExactlyElementsOf(live.references().copiesOf(id).toList());
      var needing =
          live.openWork().openTargets().stream()
              .filter(target -> needs(live, target, snapshot.keyReference()))
              .toList();
      for (ClusterState state : List.of(live, replayed)) {
        assertThat(state.references().targetsOf(snapshot.keyReference()))
            .as(where)
            .containsExactlyInAnyOrderElementsOf(needing);
      }
      assertThat(replayed.snapshots().ofDisk(id))
          .as(where)
          .containsExactlyElementsOf(live.snapshots().ofDisk(id).toList());
      assertThat(replayed.snapshots().newest(snapshot.account(), snapshot.region()))
          .as(where)
          .containsExactlyElementsOf(
              live.snapshots().newest(snapshot.account(), snapshot.region()));
    }
  }

  private static boolean needs(ClusterState state, TargetCopy target, KeyReference key) {
    return target.keyReference().equals(key)
        || state.job(target.jobId()).orElseThrow().sourceSnapshots().stream()
            .flatMap(id -> state.snapshot(id).stream())
            .anyMatch(source -> source.keyReference().equals(key));
  }

  private static List<Object> queues(ClusterState state) {
    return List.of(
        state.queue().next(2),
        state.tasks().due(Instant.MAX),
        state.tasks().publishedSince(Instant.MIN),
        state.expiry().outcomesBefore(Instant.MAX).toList(),
        state.expiry().requestsBefore(Instant.MAX).toList(),
        state.expiry().endedBefore(Instant.MAX).toList(),
        state.expiry().ruleJobsBefore(Instant.MAX).toList(),
        state.expiry().newest());
  }

  private static List<Object> queues(ClusterState state, RegionId region) {
    return List.of(
        state.segmentQueue().next(region, 0, 0),
        state.segmentQueue().next(region, 0, Integer.MAX_VALUE),
        state.segmentQueue().next(region, Integer.MAX_VALUE, 0),
        state.segmentQueue().limitedJobs(region),
        state.verifications().next(region),
        state.verifications().dispatched(region),
        state.pendingDeletions().waiting(region),
        state.pendingDeletions().count(region),
        state.snapshots().isEmpty(region));
  }

  private static Map<String, Entity> entities(ClusterState state) {
    Map<String, Entity> entities = new TreeMap<>(state.entities());
    entities.remove(EngineClaim.KEY);
    return entities;
  }
}
