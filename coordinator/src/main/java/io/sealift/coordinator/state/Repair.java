package io.sealift.coordinator.state;

import io.sealift.model.CopyJobId;
import io.sealift.model.SnapshotId;
import java.util.List;
import java.util.Optional;

/**
 * Tracks the repair jobs for a damaged or lost snapshot. The record is removed with the snapshot.
 *
 * @param jobId the most recent repair job
 * @param sources the sources that were tried, the latest last
 * @param tries 1 or more
 */
public record Repair(SnapshotId snapshotId, CopyJobId jobId, List<SnapshotId> sources, int tries)
    implements Entity {
  public static final String KIND = "repair/";

  public Repair {
    sources = List.copyOf(sources);
  }

  @Override
  public String key() {
    return KIND + snapshotId;
  }

  public static Optional<Repair> of(EntityLookup state, SnapshotId snapshotId) {
    return state.find(Repair.class, KIND + snapshotId);
  }

  /** Returns the open target that repairs a snapshot. */
  public static Optional<TargetCopy> runningTarget(EntityLookup state, Snapshot damaged) {
    return of(state, damaged.snapshotId())
        .flatMap(repair -> state.target(new TargetId(repair.jobId(), damaged.region())))
        .filter(target -> !target.state().isTerminal());
  }

  /** Returns why the last try to repair a snapshot has failed. Empty while a try runs. */
  public static Optional<String> failure(EntityLookup state, Snapshot damaged) {
    return of(state, damaged.snapshotId())
        .flatMap(repair -> state.target(new TargetId(repair.jobId(), damaged.region())))
        .flatMap(target ->
            target.state() instanceof TargetState.CreateFailed failed
                ? Optional.of(
                    "job %s could not repair it: %s".formatted(target.jobId(), failed.reason()))
                : Optional.empty());
  }
}
