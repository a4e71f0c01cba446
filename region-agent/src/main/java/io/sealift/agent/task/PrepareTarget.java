package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.grant.GrantedKeys;
import io.sealift.agent.kms.DataKeyPair;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.SegmentStore;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.IdSource;
import io.sealift.copy.RegionId;
import io.sealift.copy.SealId;
import io.sealift.protocol.CopyMode;
import io.sealift.protocol.PreparedSnapshot;
import io.sealift.protocol.ReportMessage.TargetPrepared;
import io.sealift.protocol.SnapshotPlan;
import io.sealift.protocol.SourceSnapshot;
import io.sealift.protocol.TaskMessage;
import io.sealift.protocol.WrappedKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks and prepares a target before any data moves: free space, keys on both sides, wrapped data
 * keys and directories. Mistakes in the user's request are refused here.
 */
public record PrepareTarget(
    RegionId region, SegmentStore store, KeyWrapper keys, GrantedKeys grants, IdSource ids)
    implements Task<TaskMessage.PrepareTarget> {
  private static final long MEBIBYTE = 1 << 20;

  @Override
  public TargetPrepared run(AttemptContext context, TaskMessage.PrepareTarget task)
      throws FailureException {
    boolean copies = task.mode() != CopyMode.IMPORTED;
    if (copies && task.grantTickets().size() != task.snapshots().size()) {
      throw new FailureException(
          FailureCode.UNSUPPORTED, "the task does not have a grant ticket for each snapshot");
    }
    requireSpace(task.spaceBytes());
    List<PreparedSnapshot> prepared = new ArrayList<>();
    for (int i = 0; i < task.snapshots().size(); i++) {
      context.check();
      SnapshotPlan plan = task.snapshots().get(i);
      store.requireUnfinished(plan.snapshotId());
      prepared.add(
          copies
              ? copied(context, task, plan, context.usable(task.grantTickets().get(i)))
              : drawn(task, plan));
    }
    for (PreparedSnapshot snapshot : prepared) {
      context.check();
      store.prepare(snapshot.snapshotId());
    }
    return new TargetPrepared(context.head(), context.attempt(), context.agentId(), prepared);
  }

  private void requireSpace(long wantedBytes) throws FailureException {
    long freeBytes = store.space().freeBytes();
    if (freeBytes < wantedBytes) {
      throw new FailureException(
          FailureCode.NO_SPACE,
          "region %s has %d MiB free, the copy needs up to %d MiB"
              .formatted(region, freeBytes / MEBIBYTE, (wantedBytes + MEBIBYTE - 1) / MEBIBYTE));
    }
  }

  private PreparedSnapshot copied(
      AttemptContext context, TaskMessage.PrepareTarget task, SnapshotPlan plan, String grantTicket)
      throws FailureException {
    SourceSnapshot source =
        plan.source()
            .orElseThrow(
                () ->
                    new FailureException(
                        FailureCode.UNSUPPORTED, "a snapshot to copy has no source"));
    // Both modes request the source's key, so that a refusal is found now and not by the first
    // segment.
    try (DataKey sourceKey = grants.grant(source, grantTicket, context.trace(), context)) {
      return task.mode() == CopyMode.VERBATIM
          ? rewrapped(task, plan, source.sealId(), sourceKey)
          : drawn(task, plan);
    }
  }

  private PreparedSnapshot rewrapped(
      TaskMessage.PrepareTarget task, SnapshotPlan plan, SealId sealId, DataKey dataKey)
      throws KmsException {
    EncryptionContext keyContext = new EncryptionContext(region, plan.snapshotId(), sealId);
    WrappedKey wrapped = keys.wrap(task.key(), task.account(), keyContext, dataKey);
    return proven(plan, sealId, wrapped, keyContext);
  }

  private PreparedSnapshot drawn(TaskMessage.PrepareTarget task, SnapshotPlan plan)
      throws KmsException {
    SealId sealId = new SealId(SealId.PREFIX + ids.next());
    EncryptionContext keyContext = new EncryptionContext(region, plan.snapshotId(), sealId);
    try (DataKeyPair pair = keys.generateDataKey(task.key(), task.account(), keyContext)) {
      return proven(plan, sealId, pair.wrapped(), keyContext);
    }
  }

  // Without this check, a key that wraps but does not unwrap would be noticed only when the user
  // needs the image.
  private PreparedSnapshot proven(
      SnapshotPlan plan, SealId sealId, WrappedKey wrapped, EncryptionContext keyContext)
      throws KmsException {
    keys.unwrap(wrapped, keyContext).close();
    return new PreparedSnapshot(plan.snapshotId(), sealId, wrapped);
  }
}
