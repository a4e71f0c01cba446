package io.sealift.agent;

import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.BlockBufferPool;
import io.sealift.agent.attempt.CopySlots;
import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.attempt.TransferMemoryBudget;
import io.sealift.agent.kms.KeyCatalog;
import io.sealift.agent.pull.SourceRegionClients;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.task.ChangeKeyHandler;
import io.sealift.agent.task.CommitTargetHandler;
import io.sealift.agent.task.CopySegmentHandler;
import io.sealift.agent.task.DeleteSnapshotsHandler;
import io.sealift.agent.task.LinkSegmentsHandler;
import io.sealift.agent.task.PrepareTargetHandler;
import io.sealift.agent.task.ReadManifestsHandler;
import io.sealift.agent.task.TaskHandlerRegistry;
import io.sealift.agent.task.VerifySnapshotsHandler;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.runtime.schedule.RoleRuntime;

/** Creates the handler for each kind of task, with its dependencies. */
record TaskHandlerFactory(
    UnfinishedSnapshots unfinished,
    CommittedSnapshots committed,
    SourceRegionClients sources,
    PatchBufferPool pool,
    AttemptMetrics metrics) {
  TaskHandlerRegistry create(
      KeyCatalog catalog,
      TransferMemoryBudget memory,
      TargetDirectives directives,
      RoleRuntime runtime) {
    SegmentStore store = unfinished.store();
    DeltaBaseProvider bases = new DeltaBaseProvider(committed);
    CopySlots slots =
        new CopySlots(runtime, memory.slots(), memory.maxAttempts(), directives::isLimited);
    BlockBufferPool buffers = new BlockBufferPool(memory.maxAttempts());
    return new TaskHandlerRegistry()
        .with(
            TaskMessage.PrepareTarget.class,
            auditContext ->
                new PrepareTargetHandler(
                    unfinished.region(),
                    store,
                    unfinished.keyWrapper().on(auditContext),
                    sources.sourceKeys(),
                    runtime.ids()))
        .with(
            TaskMessage.LinkSegments.class,
            auditContext ->
                new LinkSegmentsHandler(
                    unfinished.on(auditContext), committed.on(auditContext), sources, metrics))
        .with(
            TaskMessage.CopySegment.class,
            auditContext ->
                new CopySegmentHandler(
                    unfinished.on(auditContext),
                    bases.on(auditContext),
                    sources,
                    slots,
                    buffers,
                    pool,
                    metrics))
        .with(
            TaskMessage.CommitTarget.class,
            auditContext -> new CommitTargetHandler(unfinished.on(auditContext)))
        .with(
            TaskMessage.DeleteSnapshots.class,
            auditContext -> new DeleteSnapshotsHandler(store, committed))
        .with(
            TaskMessage.VerifySnapshots.class,
            auditContext ->
                (context, task) ->
                    new VerifySnapshotsHandler(
                            store, committed.on(auditContext), metrics, context, task)
                        .run())
        .with(
            TaskMessage.ReadManifests.class,
            auditContext ->
                new ReadManifestsHandler(
                    store, catalog.on(auditContext), committed.on(auditContext)))
        .with(
            TaskMessage.ChangeKey.class,
            auditContext -> new ChangeKeyHandler(catalog.on(auditContext)));
  }
}
