package io.sealift.coordinator.job;

import io.sealift.coordinator.job.batch.AgentRoster;
import io.sealift.coordinator.job.batch.Changes;
import io.sealift.coordinator.job.lifecycle.TargetLifecycle;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.CopyTask;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.TargetId;
import io.sealift.copy.ImageId;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.AgentMessage;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Hands out imports from files, exports to files and verifications. One attempt reads or writes a
 * whole image, so these tasks use at most half of a region's slots. The other slots stay free for
 * copies and changes of keys.
 */
record WholeImageWork(Changes changes, AgentRoster roster, TargetLifecycle lifecycle, Instant now) {
  void start(RegionId region) {
    int most = Math.max(1, roster.slots(region, changes.time()) / 2);
    Optional<TargetId> next = state().wholeImages().next(region);
    while (next.isPresent() && takenSlots(region) < most) {
      TargetId id = next.get();
      state()
          .operation(id.jobId())
          .ifPresentOrElse(
              operation -> start(id, operation),
              () -> lifecycle.start(id, new CopyTask.ReadFiles()));
      next = state().wholeImages().next(region);
    }
  }

  /** An import with a rate limit may take days. Agents run some of these beside their slots. */
  private long takenSlots(RegionId region) {
    Set<TargetId> working = state().wholeImages().working(region);
    long beside =
        working.stream()
            .filter(id -> state().job(id.jobId()).flatMap(CopyJob::maxBytesPerSecond).isPresent())
            .limit(AgentMessage.LIMITED_BESIDE_SLOTS)
            .count();
    return working.size() - beside;
  }

  /** A repair may have replaced the image's snapshots while the operation waited. */
  private void start(TargetId id, Operation operation) {
    Optional<Image> image = operation.image().flatMap(state()::image);
    if (image.isEmpty()) {
      changes.put(operation.failed("the image was deleted before its turn came", now));
      return;
    }
    ImageId imageId = image.get().imageId();
    List<SnapshotId> snapshots = image.get().snapshots();
    changes.ensure(
        operation.withKind(
            operation.kind() instanceof Operation.Export export
                ? new Operation.Export(imageId, export.plan().withSnapshots(snapshots))
                : new Operation.Verification(imageId, snapshots, Optional.of(now))));
    lifecycle.start(id, new CopyTask.Operate());
  }

  private ClusterState state() {
    return changes.state();
  }
}
