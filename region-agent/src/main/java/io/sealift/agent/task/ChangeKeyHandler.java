package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.kms.KeyCatalog;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.ReportMessage.KeyChanged;
import io.sealift.protocol.message.TaskMessage;

/** Creates or changes a key of the region. */
public record ChangeKeyHandler(KeyCatalog catalog) implements TaskHandler<TaskMessage.ChangeKey> {
  @Override
  public KeyChanged run(AttemptContext context, TaskMessage.ChangeKey task)
      throws FailureException {
    try {
      return new KeyChanged(
          context.head(), context.attempt(), context.agentId(), catalog.change(task));
    } catch (KmsException e) {
      // The key is already disabled in memory, so the task must not fail for good. With
      // STORE_UNAVAILABLE, the engine waits and retries it.
      throw e.isUnwritable() && task.action().withdraws()
          ? new FailureException(FailureCode.STORE_UNAVAILABLE, String.valueOf(e.getMessage()), e)
          : e;
    }
  }
}
