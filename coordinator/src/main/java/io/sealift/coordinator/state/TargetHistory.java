package io.sealift.coordinator.state;

import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The states that a target has been in, the current one last.
 *
 * @param states at most the last {@value #MAX_STATES}
 */
public record TargetHistory(CopyJobId jobId, RegionId region, List<TargetState> states)
    implements Entity {
  public static final String KIND = "target-history/";

  /** The most states that are kept: enough for about ten retries. */
  static final int MAX_STATES = 50;

  public TargetHistory {
    states = List.copyOf(states);
  }

  public static TargetHistory of(EntityLookup state, TargetId id) {
    return state
        .find(TargetHistory.class, KIND + id)
        .orElseGet(() -> new TargetHistory(id.jobId(), id.region(), List.of()));
  }

  public TargetHistory append(TargetState next) {
    List<TargetState> updatedStates = new ArrayList<>(states);
    updatedStates.add(next);
    return new TargetHistory(
        jobId,
        region,
        updatedStates.subList(
            Math.max(0, updatedStates.size() - MAX_STATES), updatedStates.size()));
  }

  /** Returns how long the target waited in the queue, summed over all its waits. */
  public Duration queuedTime() {
    Duration queued = Duration.ZERO;
    for (int i = 1; i < states.size(); i++) {
      TargetState before = states.get(i - 1);
      if (before instanceof TargetState.Waiting) {
        queued = queued.plus(Duration.between(before.since(), states.get(i).since()));
      }
    }
    return queued;
  }

  public boolean endsWith(TargetState last) {
    return !states.isEmpty() && states.getLast().equals(last);
  }

  @Override
  public String key() {
    return KIND + new TargetId(jobId, region);
  }
}
