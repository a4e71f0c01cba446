package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.AgentRoster;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.batch.JobEventFactory;
import io.sealift.coordinator.decision.batch.TaskLiveness;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.CopyJobId;
import io.sealift.model.IdSource;
import io.sealift.model.RegionId;
import java.time.Instant;

/**
 * Makes the engine's decisions about one subject, such as keys or imports. A decider keeps nothing
 * from one batch to the next, so a caller creates one where it needs it, and passes on its own
 * context.
 */
public interface Decider {
  DecisionContext context();

  default BatchChanges changes() {
    return context().changes();
  }

  /** Returns the cluster state, including the changes of this batch so far. */
  default ClusterState state() {
    return changes().state();
  }

  default EnginePolicy policy() {
    return context().policy();
  }

  default AgentRoster roster() {
    return context().roster();
  }

  default TaskLiveness liveness() {
    return context().liveness();
  }

  default IdSource ids() {
    return context().ids();
  }

  /** The time of day. It may jump, so waits and deadlines use {@link #engineTime}. */
  default Instant now() {
    return context().now();
  }

  default Instant engineTime() {
    return changes().time();
  }

  default boolean hasAgent(RegionId region) {
    return roster().agents(region, engineTime()) > 0;
  }

  default CopyJobId newJobId() {
    return new CopyJobId(CopyJobId.PREFIX + ids().next());
  }

  default JobEventFactory events() {
    return new JobEventFactory(ids(), now());
  }

  default TargetLifecycle lifecycle() {
    return new TargetLifecycle(context());
  }

  default JobFactory jobs() {
    return new JobFactory(context());
  }

  default TargetPermissionChecker permissions() {
    return new TargetPermissionChecker(state(), policy().catalog(), now());
  }

  default SnapshotHealthUpdater health() {
    return new SnapshotHealthUpdater(context());
  }

  default VersionLifecycle versionLifecycle() {
    return new VersionLifecycle(context());
  }

  /** Adds a validator's changes to the batch, and returns the id of the changed object. */
  default String apply(CatalogChange change) {
    change.put().forEach(changes()::put);
    change.removed().forEach(changes()::remove);
    return change.subject();
  }
}
