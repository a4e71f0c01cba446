package io.sealift.coordinator.job;

import io.sealift.coordinator.job.batch.DecisionContext;
import io.sealift.coordinator.job.lifecycle.Decider;
import io.sealift.coordinator.state.CopyTask;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.TargetId;
import io.sealift.copy.ImageId;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import java.util.List;
import java.util.Optional;

/**
 * Hands out queued verifications. One attempt reads a whole image, so they use at most half of a
 * region's slots. The other slots stay free for copies and changes of keys.
 */
record VerificationStarter(DecisionContext context) implements Decider {
  void start(RegionId region) {
    int most = Math.max(1, roster().slots(region, engineTime()) / 2);
    Optional<TargetId> next = state().verifications().next(region);
    while (next.isPresent() && state().verifications().working(region).size() < most) {
      TargetId id = next.get();
      start(id, state().operation(id.jobId()).orElseThrow());
      next = state().verifications().next(region);
    }
  }

  /** A repair may have replaced the image's snapshots while the operation waited. */
  private void start(TargetId id, Operation operation) {
    Optional<Image> image = operation.image().flatMap(state()::image);
    if (image.isEmpty()) {
      changes().put(operation.failed("the image was deleted before its turn came", now()));
      return;
    }
    ImageId imageId = image.get().imageId();
    List<SnapshotId> snapshots = image.get().snapshots();
    changes()
        .ensure(
            operation.withKind(new Operation.Verification(imageId, snapshots, Optional.of(now()))));
    lifecycle().start(id, new CopyTask.Operate());
  }
}
