package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.Optional;

/** Starts or fails the targets that wait for their image to arrive at their region's hub. */
public record HubWaitDecider(DecisionContext context) implements Decider {
  /**
   * Checks the targets that wait for this hub. A target is queued if its image has arrived at the
   * hub, and fails if the image can no longer arrive.
   */
  public void advance(RegionId hub) {
    state().references().waitingFor(hub).toList().forEach(target -> advance(hub, target));
  }

  private void advance(RegionId hub, TargetCopy target) {
    Optional<TargetState> hubState =
        state().target(new TargetId(target.jobId(), hub)).map(TargetCopy::state);
    if (hubState.filter(state -> !state.isTerminal()).isPresent()
        || Restore.awaitsComparison(state(), target.region())) {
      return;
    }
    List<Snapshot> disks =
        target.snapshots().stream().map(id -> state().snapshot(id).orElseThrow()).toList();
    Optional<List<Snapshot>> hubCopy = HubRouting.copiesAtHub(state(), hub, disks);
    if (hubCopy.isPresent()) {
      var _ = new SourceFailover(context).assignSources(target, hubCopy.get());
    } else if (!HubRouting.isInTransitToHub(state(), hub, disks)) {
      lifecycle()
          .fail(
              target,
              FailureCode.NOT_AT_HUB,
              hubState.orElse(null) instanceof TargetState.CreateFailed failed
                  ? "the copy to hub %s has failed: %s".formatted(hub, failed.reason())
                  : (hubState.orElse(null) instanceof TargetState.Cancelled
                          ? "the copy to hub %s was cancelled"
                          : "hub %s has no usable copy")
                      .formatted(hub));
    }
  }
}
