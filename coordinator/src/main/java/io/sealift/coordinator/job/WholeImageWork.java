package io.sealift.coordinator.job;

import io.sealift.coordinator.job.batch.AgentRoster;
import io.sealift.coordinator.job.batch.Changes;
import io.sealift.coordinator.job.lifecycle.TargetLifecycle;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.CopyTask;
import io.sealift.coordinator.state.TargetId;
import io.sealift.copy.RegionId;
import java.util.Optional;

/**
 * Hands out imports from files, exports to files and verifications. One attempt reads or writes a
 * whole image, so these tasks use at most half of a region's slots. The other slots stay free for
 * copies and changes of keys.
 */
record WholeImageWork(Changes changes, AgentRoster roster, TargetLifecycle lifecycle) {
  void start(RegionId region) {
    int most = Math.max(1, roster.slots(region, changes.time()) / 2);
    Optional<TargetId> next = state().wholeImages().next(region);
    while (next.isPresent() && state().wholeImages().working(region) < most) {
      boolean isImport = state().target(next.get()).isPresent();
      lifecycle.start(next.get(), isImport ? new CopyTask.ReadFiles() : new CopyTask.Operate());
      next = state().wholeImages().next(region);
    }
  }

  private ClusterState state() {
    return changes.state();
  }
}
