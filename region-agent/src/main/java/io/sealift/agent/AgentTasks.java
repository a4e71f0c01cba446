package io.sealift.agent;

import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.attempt.CopySlots;
import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.attempt.TransferMemory;
import io.sealift.agent.kms.KeyCatalog;
import io.sealift.agent.pull.Sources;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.OlderSnapshots;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.task.ChangeKey;
import io.sealift.agent.task.CommitTarget;
import io.sealift.agent.task.CopySegment;
import io.sealift.agent.task.DeleteSnapshots;
import io.sealift.agent.task.PrepareTarget;
import io.sealift.agent.task.ReadManifests;
import io.sealift.agent.task.Tasks;
import io.sealift.agent.task.VerifySnapshots;
import io.sealift.blocks.patch.UnitPool;
import io.sealift.model.IdSource;
import io.sealift.protocol.message.TaskMessage;

/** Creates the handler for each kind of task, with its dependencies. */
record AgentTasks(
    UnfinishedSnapshots unfinished,
    CommittedSnapshots committed,
    Sources sources,
    UnitPool pool,
    AttemptMetrics metrics) {
  Tasks create(
      KeyCatalog catalog, TransferMemory memory, TargetDirectives directives, IdSource ids) {
    SegmentStore store = unfinished.store();
    OlderSnapshots bases = new OlderSnapshots(committed);
    CopySlots slots = new CopySlots(memory.slots(), memory.attempts(), directives::isLimited);
    BlockBuffers buffers = new BlockBuffers(memory.attempts());
    return new Tasks()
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
