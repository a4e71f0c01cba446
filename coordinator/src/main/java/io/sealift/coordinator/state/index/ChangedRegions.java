package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.JobState;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the regions in which tasks, targets or settings have changed since the last {@link #take},
 * so that the engine can skip all other regions. Changes that were rolled back also count.
 */
public final class ChangedRegions {
  private Set<RegionId> regions = new LinkedHashSet<>();

  ChangedRegions() {}

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    @Nullable Entity entity = after == null ? before : after;
    switch (entity) {
      case AgentTask task -> regions.add(task.region());
      case TargetCopy target -> {
        regions.add(target.region());
        target.awaitedHub().ifPresent(regions::add);
      }
      case RegionSettings settings -> regions.add(settings.region());
      case Operation operation -> regions.add(operation.region());
      case PendingSnapshotDeletion deletion -> regions.add(deletion.region());
      case CopyJob job when job.state() == JobState.RUNNING ->
          // The job's rate limit may have changed, so its regions may have room for more tasks.
          regions.addAll(job.targets());
      case null, default -> {}
    }
  }

  /** Returns the changed regions, and clears the set. Only the engine may call this method. */
  public Set<RegionId> take() {
    Set<RegionId> changed = regions;
    regions = new LinkedHashSet<>();
    return changed;
  }
}
