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
        new CopySlots(runtime, memory.slots(), memory.attempts(), directives::isLimited);
    BlockBufferPool buffers = new BlockBufferPool(memory.attempts());
    return new TaskHandlerRegistry()
        .with(
            TaskMessage.PrepareTarget.class,
            work ->
                new PrepareTargetHandler(
                    unfinished.region(),
                    store,
                    unfinished.keys().on(work),
                    sources.grants(),
                    runtime.ids()))
        .with(
            TaskMessage.CopySegment.class,
            work ->
                new CopySegmentHandler(
                    unfinished.on(work), bases.on(work), sources, slots, buffers, pool, metrics))
        .with(TaskMessage.CommitTarget.class, work -> new CommitTargetHandler(unfinished.on(work)))
        .with(TaskMessage.DeleteSnapshots.class, work -> new DeleteSnapshotsHandler(store))
        .with(
            TaskMessage.VerifySnapshots.class,
            work ->
                (context, task) ->
                    new VerifySnapshotsHandler(store, committed.on(work), metrics, context, task)
                        .run())
        .with(
            TaskMessage.ReadManifests.class,
            work -> new ReadManifestsHandler(store, catalog.on(work), committed.on(work)))
        .with(TaskMessage.ChangeKey.class, work -> new ChangeKeyHandler(catalog.on(work)));
  }
}
