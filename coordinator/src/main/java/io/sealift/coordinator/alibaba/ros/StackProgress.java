package io.sealift.coordinator.alibaba.ros;

import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Builds the {@code ResourceProgress} field of a {@code GetStack} response from the progress of the
 * image copies that an Alibaba Cloud ROS template has started.
 *
 * @param targets the targets of the copy job, in order; not empty
 */
record StackProgress(
    ClusterState state, ProgressAggregator progress, Instant now, List<TargetCopy> targets) {
  ResponseFields percentage() {
    long percent = targets.stream().mapToInt(this::percent).sum() / targets.size();
    return new ResponseFields()
        .put("StackOperationProgress", percent)
        .put("StackActionProgress", percent);
  }

  private int percent(TargetCopy target) {
    return progress.of(state, target, now).percent();
  }

  /** Returns the number of copies in each state, and the progress of the running ones. */
  ResponseFields counts() {
    long available = targets.stream().filter(StackProgress::isAvailable).count();
    long waiting =
        targets.stream().filter(target -> target.state() instanceof TargetState.Waiting).count();
    List<Integer> running =
        IntStream.range(0, targets.size())
            .filter(index -> !targets.get(index).state().isTerminal())
            .filter(index -> !(targets.get(index).state() instanceof TargetState.Waiting))
            .boxed()
            .toList();
    return new ResponseFields()
        .put("TotalResourceCount", targets.size())
        .put("SuccessResourceCount", available)
        .put("FailedResourceCount", targets.size() - available - waiting - running.size())
        .put("InProgressResourceCount", running.size())
        .put("PendingResourceCount", waiting)
        .array("InProgressResourceDetails", running.stream().map(this::detail));
  }

  private static boolean isAvailable(TargetCopy target) {
    return target.state() instanceof TargetState.Available;
  }

  private ResponseFields detail(int index) {
    return new ResponseFields()
        .put("ResourceName", StackResponseMapper.resourceName(index))
        .put("ResourceType", StackResponseMapper.RESOURCE_TYPE)
        .put("ProgressValue", percent(targets.get(index)))
        .put("ProgressTargetValue", 100);
  }
}
