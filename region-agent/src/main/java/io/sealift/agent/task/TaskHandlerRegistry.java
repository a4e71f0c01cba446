package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.ReportMessage.AttemptReport;
import io.sealift.protocol.message.TaskMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Dispatches each task to the handler that is registered for its type. Safe for use by many threads
 * once all handlers are registered.
 */
public final class TaskHandlerRegistry implements TaskHandler<TaskMessage> {
  private final Map<Class<?>, TaskHandler<TaskMessage>> handlers = new HashMap<>();

  /**
   * Adds a kind of task.
   *
   * @param handlerFactory creates the handler for one attempt, from the audit context for its use
   *     of keys
   */
  public <T extends TaskMessage> TaskHandlerRegistry with(
      Class<T> taskType, Function<KeyAuditContext, TaskHandler<T>> handlerFactory) {
    handlers.put(
        taskType,
        (context, task) ->
            handlerFactory
                .apply(KeyAuditContext.of(task).in(context.trace()))
                .run(context, taskType.cast(task)));
    return this;
  }

  @Override
  public AttemptReport run(AttemptContext context, TaskMessage task)
      throws FailureException, ReportFailedException {
    return Objects.requireNonNull(handlers.get(task.getClass())).run(context, task);
  }
}
