package io.sealift.agent;

import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.BlockBufferPool;
import io.sealift.agent.attempt.CopySlots;
import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.attempt.TransferMemoryBudget;
import io.sealift.agent.kms.KeyCatalog;
import io.sealift.agent.pull.SourceRegionClients;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.DeltaBases;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.task.ChangeKey;
import io.sealift.agent.task.CommitTarget;
import io.sealift.agent.task.CopySegment;
import io.sealift.agent.task.DeleteSnapshots;
import io.sealift.agent.task.PrepareTarget;
import io.sealift.agent.task.ReadManifests;
import io.sealift.agent.task.TaskHandlerRegistry;
import io.sealift.agent.task.VerifySnapshots;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.model.IdSource;
import io.sealift.protocol.message.TaskMessage;

/** Creates the handler for each kind of task, with its dependencies. */
record AgentTasks(
    UnfinishedSnapshots unfinished,
    CommittedSnapshots committed,
    SourceRegionClients sources,
    PatchBufferPool pool,
    AttemptMetrics metrics) {
  TaskHandlerRegistry create(
      KeyCatalog catalog, TransferMemoryBudget memory, TargetDirectives directives, IdSource ids) {
    SegmentStore store = unfinished.store();
    DeltaBases bases = new DeltaBases(committed);
    CopySlots slots = new CopySlots(memory.slots(), memory.attempts(), directives::isLimited);
    BlockBufferPool buffers = new BlockBufferPool(memory.attempts());
    return new TaskHandlerRegistry()
        .with(
            TaskMessage.PrepareTarget.class,
            work ->
                new PrepareTarget(
                    unfinished.region(), store, unfinished.keys().on(work), sources.grants(), ids))
        .with(
            TaskMessage.CopySegment.class,
            work ->
                new CopySegment(
                    unfinished.on(work), bases.on(work), sources, slots, buffers, pool, metrics))
        .with(TaskMessage.CommitTarget.class, work -> new CommitTarget(unfinished.on(work)))
        .with(TaskMessage.DeleteSnapshots.class, work -> new DeleteSnapshots(store))
        .with(
            TaskMessage.VerifySnapshots.class,
            work ->
                (context, task) ->
                    new VerifySnapshots(store, committed.on(work), metrics, context, task).run())
        .with(
            TaskMessage.ReadManifests.class,
            work -> new ReadManifests(store, catalog.on(work), committed.on(work)))
        .with(TaskMessage.ChangeKey.class, work -> new ChangeKey(catalog.on(work)));
  }
}
