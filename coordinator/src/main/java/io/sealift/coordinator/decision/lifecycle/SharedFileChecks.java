package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.copy.SharedFiles;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SnapshotVerificationRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

/**
 * Has damage looked for in each version that may use the damaged file. Only a check tells which
 * ones do, because the journal does not know who shares a file.
 */
public record SharedFileChecks(DecisionContext context) implements Decider {
  private static final int SNAPSHOTS_PER_TASK = 32;

  /** Checks the finished relatives of a snapshot now, and the unfinished ones at their end. */
  public void onDamaged(Snapshot damaged) {
    List<Snapshot> relatives = new SharedFiles(state()).relatives(damaged).toList();
    relatives.stream()
        .filter(other -> other.status() == Snapshot.Status.CREATING && other.prepared().isPresent())
        .forEach(other -> changes().put(other.withCheckedAt(Optional.of(SharedFiles.SUSPECT))));
    if (damaged.usesOlderFiles() || relatives.stream().anyMatch(Snapshot::usesOlderFiles)) {
      check(
          relatives.stream()
              .filter(other -> other.status() == Snapshot.Status.AVAILABLE)
              .sorted(Comparator.comparing(Snapshot::createdAt))
              .toList());
    }
  }

  /** Returns a snapshot that has become available with its final {@link Snapshot#checkedAt}. */
  Snapshot onFinished(Snapshot snapshot) {
    boolean isSuspect = snapshot.checkedAt().equals(Optional.of(SharedFiles.SUSPECT));
    if (isSuspect && snapshot.usesOlderFiles()) {
      check(List.of(snapshot));
    }
    return isSuspect || !snapshot.usesOlderFiles()
        ? snapshot.withCheckedAt(Optional.empty())
        : snapshot;
  }

  /** Each task reads a shared frame once: a snapshot skips what the one before it has had. */
  private void check(List<Snapshot> snapshots) {
    for (List<Snapshot> group :
        snapshots.stream().gather(Gatherers.windowFixed(SNAPSHOTS_PER_TASK)).toList()) {
      List<SnapshotVerificationRange> ranges = new ArrayList<>();
      Optional<SnapshotId> previous = Optional.empty();
      for (Snapshot snapshot : group) {
        ranges.add(snapshot.fullVerificationRange().orElseThrow().after(previous));
        previous = Optional.of(snapshot.snapshotId());
      }
      lifecycle()
          .startTask(
              new TargetId(AgentTask.Check.SUSPICION_JOB_ID, group.getFirst().region()),
              new AgentTask.Check(ranges, Optional.empty(), Optional.empty()));
    }
  }
}
