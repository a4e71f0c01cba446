package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.ReportMessage.AttemptReport;
import io.sealift.protocol.message.TaskMessage;

/**
 * The work for one kind of task. Each attempt has its own instance.
 *
 * @param <T> the task's message
 */
@FunctionalInterface
public interface TaskHandler<T extends TaskMessage> {
  /**
   * Does the work on this thread, and returns its result.
   *
   * @throws FailureException if the attempt fails; the engine decides by the code whether to retry
   *     the task
   * @throws ReportFailedException if Kafka did not acknowledge a partial result
   */
  AttemptReport run(AttemptContext context, T task) throws FailureException, ReportFailedException;
}
