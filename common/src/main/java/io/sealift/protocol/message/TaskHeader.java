package io.sealift.protocol.message;

import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import java.util.Optional;

/**
 * The part that all tasks have in common. The job and the region together identify the target.
 *
 * @param dispatch how many times the engine has published this task, from 1
 * @param region the region of the agents that may work on the task; other agents refuse it
 * @param epoch the {@link JournalPosition#journal} of the journal that has issued the task; absent
 *     in the tasks that releases before 0.3.0 have left in Kafka
 */
public record TaskHeader(
    TaskId taskId, int dispatch, CopyJobId jobId, RegionId region, Optional<Long> epoch) {
  public TaskHeader {
    if (dispatch < 1) {
      throw new IllegalArgumentException("dispatch must be 1 or more: " + dispatch);
    }
  }

  /** Creates a header without an epoch. */
  public TaskHeader(TaskId taskId, int dispatch, CopyJobId jobId, RegionId region) {
    this(taskId, dispatch, jobId, region, Optional.empty());
  }

  /** Whether a journal from before the one with this epoch has issued the task. */
  public boolean isBefore(long otherEpoch) {
    return epoch.filter(taskEpoch -> taskEpoch < otherEpoch).isPresent();
  }
}
