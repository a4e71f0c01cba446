package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.kms.KeyCatalog;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.ReportMessage.KeyChanged;
import io.sealift.protocol.message.TaskMessage;

/** Creates or changes a key of the region. */
public record ChangeKey(KeyCatalog catalog) implements Task<TaskMessage.ChangeKey> {
  @Override
  public KeyChanged run(AttemptContext context, TaskMessage.ChangeKey task)
      throws FailureException {
    try {
      return new KeyChanged(
          context.head(), context.attempt(), context.agentId(), catalog.change(task));
    } catch (KmsException e) {
      // The withdrawal holds in memory, so it must not end as failed. With this code, it waits.
      throw e.isUnwritable() && task.action().withdraws()
          ? new FailureException(FailureCode.STORE_UNAVAILABLE, String.valueOf(e.getMessage()), e)
          : e;
    }
  }
}
