package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.store.SegmentStore;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.ReportMessage.SnapshotsDeleted;
import io.sealift.protocol.message.TaskMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes snapshots from the store. */
public record DeleteSnapshotsHandler(SegmentStore store, CommittedSnapshots snapshots)
    implements TaskHandler<TaskMessage.DeleteSnapshots> {
  private static final Logger LOGGER = LoggerFactory.getLogger(DeleteSnapshotsHandler.class);

  @Override
  public SnapshotsDeleted run(AttemptContext context, TaskMessage.DeleteSnapshots task)
      throws FailureException {
    for (SnapshotId snapshot : task.snapshots()) {
      context.check();
      if (task.unfinished().contains(snapshot) && store.isCommitted(snapshot)) {
        LOGGER
            .atWarn()
            .addKeyValue("snapshotId", snapshot)
            .log(
                "finished snapshot kept: the journal is older than the store, run sealift rebuild");
      } else {
        store.delete(snapshot, context::markAlive);
        snapshots.forget(snapshot);
      }
    }
    return new SnapshotsDeleted(
        context.head(), context.attempt(), context.agentId(), task.snapshots());
  }
}
