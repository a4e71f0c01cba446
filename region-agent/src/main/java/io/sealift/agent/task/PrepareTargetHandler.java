package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.grant.SourceDataKeyProvider;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.GeneratedDataKey;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.SegmentStore;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.IdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage.TargetPrepared;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.TaskMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks and prepares a target before any data moves: free space, keys on both sides, wrapped data
 * keys and directories. Mistakes in the user's request are refused here.
 */
public record PrepareTargetHandler(
    RegionId region,
    SegmentStore store,
    KeyWrapper keyWrapper,
    SourceDataKeyProvider sourceKeys,
    IdSource ids)
    implements TaskHandler<TaskMessage.PrepareTarget> {

  @Override
  public TargetPrepared run(AttemptContext context, TaskMessage.PrepareTarget task)
      throws FailureException {
    boolean isCopy = task.snapshots().stream().anyMatch(plan -> plan.source().isPresent());
    if (isCopy && task.grantTickets().size() != task.snapshots().size()) {
      throw new FailureException(
          FailureCode.UNSUPPORTED, "the task does not have a grant ticket for each snapshot");
    }
    new StoreAdmission(region, store).require(task.spaceBytes());
    List<PreparedSnapshot> prepared = new ArrayList<>();
    for (int i = 0; i < task.snapshots().size(); i++) {
      context.check();
      SnapshotPlan plan = task.snapshots().get(i);
      store.requireUnfinished(plan.snapshotId());
      if (plan.source().isPresent()) {
        // Request the source's key now, so that a refusal fails the preflight and not a segment.
        String ticket = context.requireUsableTicket(task.grantTickets().get(i));
        sourceKeys.grant(plan.source().get(), ticket, context.trace(), context).close();
      }
      prepared.add(withNewDataKey(task, plan));
    }
    for (PreparedSnapshot snapshot : prepared) {
      context.check();
      store.prepare(snapshot.snapshotId());
    }
    return new TargetPrepared(context.head(), context.attempt(), context.agentId(), prepared);
  }

  private PreparedSnapshot withNewDataKey(TaskMessage.PrepareTarget task, SnapshotPlan plan)
      throws KmsException {
    SealId sealId = new SealId(SealId.PREFIX + ids.next());
    EncryptionContext keyContext = new EncryptionContext(region, plan.snapshotId(), sealId);
    try (GeneratedDataKey dataKey =
        keyWrapper.generateDataKey(task.key(), task.account(), keyContext)) {
      // Without this check, a key that wraps but does not unwrap would be noticed only when the
      // user needs the image.
      keyWrapper.unwrap(dataKey.wrapped(), keyContext).close();
      return new PreparedSnapshot(plan.snapshotId(), sealId, dataKey.wrapped());
    }
  }
}
