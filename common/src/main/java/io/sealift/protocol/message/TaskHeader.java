package io.sealift.protocol.message;

import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;

/**
 * The part that all tasks have in common. The job and the region together identify the target.
 *
 * @param dispatch how many times the engine has published this task, from 1
 * @param region the region of the agents that may work on the task; other agents refuse it
 */
public record TaskHeader(TaskId taskId, int dispatch, CopyJobId jobId, RegionId region) {
  public TaskHeader {
    if (dispatch < 1) {
      throw new IllegalArgumentException("dispatch must be 1 or more: " + dispatch);
    }
  }
}
