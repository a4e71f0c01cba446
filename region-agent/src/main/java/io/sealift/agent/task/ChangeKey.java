package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.kms.KeyCatalog;
import io.sealift.agent.kms.KmsException;
import io.sealift.protocol.ReportMessage.KeyChanged;
import io.sealift.protocol.TaskMessage;

/** Creates or changes a key of the region. */
public record ChangeKey(KeyCatalog catalog) implements Task<TaskMessage.ChangeKey> {
  @Override
  public KeyChanged run(AttemptContext context, TaskMessage.ChangeKey task) throws KmsException {
    return new KeyChanged(
        context.head(), context.attempt(), context.agentId(), catalog.change(task));
  }
}
