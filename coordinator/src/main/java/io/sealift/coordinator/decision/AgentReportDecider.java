package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.batch.RepeatReason;
import io.sealift.coordinator.decision.key.KeyReportDecider;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.decision.lifecycle.SnapshotCommitBatch;
import io.sealift.coordinator.decision.region.JournalLossDetector;
import io.sealift.coordinator.decision.region.LostReleaseRestorer;
import io.sealift.coordinator.decision.region.LostRevocationRestorer;
import io.sealift.coordinator.decision.region.RebuildReportDecider;
import io.sealift.coordinator.decision.scrub.FaultySourceDecider;
import io.sealift.coordinator.decision.scrub.IntegrityCheckDecider;
import io.sealift.coordinator.rules.DeltaBaseSelector;
import io.sealift.coordinator.rules.QuotaValidator;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.AgentTask.Segment;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptReport;
import io.sealift.protocol.view.SignedImage;
import io.sealift.runtime.schedule.Backoff;
import java.util.List;
import java.util.Optional;

/**
 * Decides which changes follow from an agent's report. The first durable result of a task counts.
 * Late and repeated reports refer to a task or target that is gone or has changed. They change
 * nothing, and are only counted in a metric.
 */
record AgentReportDecider(DecisionContext context) implements Decider {
  private static final int CORRUPT_TRIES = 3;

  void decide(ReportMessage message) {
    if (message instanceof ReportMessage.TargetPrepared prepared) {
      prepared(prepared);
    } else if (message instanceof ReportMessage.SegmentSealed sealed) {
      segmentSealed(sealed);
    } else if (message instanceof ReportMessage.TargetCommitted committed) {
      committed(committed);
    } else if (message instanceof ReportMessage.SnapshotsDeleted deleted) {
      deleted(deleted);
      task(deleted).ifPresent(task -> changes().remove(task.key()));
    } else if (message instanceof ReportMessage.SnapshotsVerified verified) {
      checks().verified(verified, operation(verified));
    } else if (message instanceof ReportMessage.DamageSuspected suspected) {
      checks().suspect(suspected.region(), suspected.snapshotId(), suspected.segment());
    } else if (message instanceof ReportMessage.KeyChanged changed) {
      keyChanged(changed);

    } else if (message instanceof ReportMessage.ManifestPage page) {
      new RebuildReportDecider(context).page(page, operation(page));
    } else if (message instanceof ReportMessage.ManifestsRead read) {
      new RebuildReportDecider(context).read(read, operation(read));
    } else if (message instanceof ReportMessage.NumberSeen seen) {
      new JournalLossDetector(context).numberSeen(seen);
      // Sites before release 0.3.0 show no other entries of their views.
      new LostReleaseRestorer(context, seen.region())
          .shown(new SignedImage(seen.entry(), seen.signature()));
    } else if (message instanceof ReportMessage.RevocationsSeen seen) {
      new LostRevocationRestorer(context, seen.region())
          .shown(seen.revocations(), seen.outdated().orElse(false));
    } else if (message instanceof ReportMessage.ViewEntriesSeen seen) {
      seen.entries()
          .forEach(
              entry ->
                  new LostReleaseRestorer(context, seen.region())
                      .shown(new SignedImage(entry.text(), entry.signature())));
    } else if (message instanceof ReportMessage.StoreInventory inventory) {
      inventory(inventory);
    } else if (message instanceof ReportMessage.AttemptFailed failed) {
      failed(failed);
    }
  }

  private TaskRetryScheduler waits() {
    return new TaskRetryScheduler(context);
  }

  private IntegrityCheckDecider checks() {
    return new IntegrityCheckDecider(context);
  }

  private Optional<AgentTask> task(AttemptReport report) {
    return state().task(report.head().taskId());
  }

  private Optional<TargetCopy> target(AttemptReport report) {
    TargetId id = new TargetId(report.head().jobId(), report.head().region());
    return state().target(id);
  }

  private void prepared(ReportMessage.TargetPrepared report) {
    Optional<TargetCopy> target = target(report);
    List<SnapshotId> named = report.snapshots().stream().map(PreparedSnapshot::snapshotId).toList();
    boolean counts =
        task(report).isPresent()
            && target.isPresent()
            && target.get().state() instanceof TargetState.Preflight
            && target.get().snapshots().equals(named);
    if (!counts) {
      changes().countFenced();
      return;
    }
    DeltaBaseSelector olderVersions = new DeltaBaseSelector(state());
    for (int disk = 0; disk < named.size(); disk++) {
      Snapshot snapshot = state().snapshot(named.get(disk)).orElseThrow();
      Optional<SnapshotId> base =
          snapshot.base().isPresent()
              ? snapshot.base()
              : olderVersions.ofCopy(target.get(), disk, snapshot);
      changes().put(snapshot.prepared(report.snapshots().get(disk)).withBase(base));
    }
    task(report).ifPresent(task -> changes().remove(task.key()));
    lifecycle().create(target.get());
  }

  private void segmentSealed(ReportMessage.SegmentSealed report) {
    Segment ref = new Segment(report.snapshotId(), report.receipt().segment());
    Optional<TargetCopy> target = state().work().openTargetOf(report.snapshotId());
    boolean known =
        target.isPresent()
            && target.get().id().equals(new TargetId(report.head().jobId(), report.head().region()))
            && lifecycle().isPrepared(target.get())
            && !(target.get().state() instanceof TargetState.Committing)
            && isWanted(target.get(), ref);
    boolean first = state().find(SealedSegment.key(ref.snapshotId(), ref.segment())).isEmpty();
    if (!known || !first) {
      changes().countFenced();
      return;
    }
    Optional<String> excess = excess(target.get(), report.receipt().storedBytes());
    if (excess.isPresent()) {
      lifecycle().fail(target.get(), FailureCode.QUOTA_EXCEEDED, excess.get());
      return;
    }
    changes().put(new SealedSegment(ref.snapshotId(), report.receipt(), report.transferredBytes()));
    state()
        .work()
        .taskFor(ref)
        .flatMap(state()::task)
        .ifPresent(
            task -> {
              changes().remove(task.key());
              endOutage(task);
            });
    lifecycle().commitIfComplete(target.get());
  }

  /**
   * Returns an error message if storing {@code bytes} more would exceed the account's quota.
   * Repairs are exempt, because they add no data. Regions that await their comparison after a
   * restore are exempt, because their usage is unknown.
   */
  private Optional<String> excess(TargetCopy target, long bytes) {
    Optional<String> excess =
        QuotaValidator.excess(state(), target.account(), target.region(), bytes);
    if (excess.isEmpty()
        || state().job(target.jobId()).orElseThrow().kind() == JobKind.REPAIR
        || Restore.awaitsComparison(state(), target.region())) {
      return Optional.empty();
    }
    return excess;
  }

  /**
   * If this successful task had been blocked by an outage, retries the target's other blocked tasks
   * at once.
   */
  private void endOutage(AgentTask task) {
    if (task.isBlocked()) {
      state()
          .tasks()
          .parkedByOutage(task.targetId())
          .forEach(other -> changes().put(other.parked(engineTime())));
    }
  }

  private boolean isWanted(TargetCopy target, Segment ref) {
    Snapshot snapshot = state().snapshot(ref.snapshotId()).orElseThrow();
    if (target.imported()) {
      return ref.segment() < snapshot.geometry().segmentCount();
    }
    return snapshot
        .source()
        .flatMap(source -> state().snapshot(source.snapshotId()))
        .flatMap(Snapshot::committed)
        .filter(source -> source.hasData(ref.segment()))
        .isPresent();
  }

  private void committed(ReportMessage.TargetCommitted report) {
    Optional<TargetCopy> target = target(report);
    List<SnapshotId> named =
        report.snapshots().stream().map(CommittedSnapshot::snapshotId).toList();
    // Accept only a report of a current commit task. After a restore, a late report may belong to a
    // task from before the restore.
    boolean counts =
        task(report).isPresent()
            && target.isPresent()
            && target.get().state() instanceof TargetState.Committing
            && SnapshotCommitBatch.of(state(), target.get()).equals(named);
    if (!counts) {
      changes().countFenced();
      return;
    }
    if (!lifecycle().committed(target.get(), report.snapshots())) {
      lifecycle()
          .fail(
              target.get(),
              FailureCode.INTERNAL,
              "the region has reported more data than the disk can hold");
    }
  }

  /**
   * Removes the pending deletions that an agent has carried out. During a rebuild they are kept and
   * repeated later, because the agent's listing of the store may still contain the deleted
   * snapshots.
   */
  private void deleted(ReportMessage.SnapshotsDeleted report) {
    if (state().work().isRebuilding(report.head().region())) {
      return;
    }
    for (SnapshotId id : report.snapshots()) {
      state()
          .find(PendingSnapshotDeletion.class, PendingSnapshotDeletion.key(id))
          .filter(garbage -> garbage.region().equals(report.head().region()))
          .ifPresent(garbage -> changes().remove(garbage.key()));
    }
  }

  private Optional<Operation> operation(AttemptReport report) {
    return state()
        .operation(report.head().jobId())
        .filter(found -> found.state() == OperationState.RUNNING);
  }

  private void keyChanged(ReportMessage.KeyChanged report) {

    new KeyReportDecider(context).keyChanged(report, operation(report));
    task(report).ifPresent(task -> changes().remove(task.key()));
  }

  /**
   * Schedules the deletion of orphaned snapshots in an agent's inventory: those that have no
   * manifest and are unknown to the journal.
   */
  private void inventory(ReportMessage.StoreInventory inventory) {
    if (!RebuildScheduler.mayDeleteUnknown(state(), inventory.region())) {
      return;
    }
    int known = state().garbage().count(inventory.region());
    // Limit the number of pending deletions, because an agent could report snapshots that do not
    // exist. Snapshots over the limit appear again in the agent's next inventory.
    int room = ReportMessage.StoreInventory.MAX_SNAPSHOTS - known;
    for (SnapshotId id : inventory.uncommitted()) {
      Optional<Snapshot> snapshot = state().snapshot(id);
      boolean unwanted =
          snapshot.isEmpty() && state().find(PendingSnapshotDeletion.key(id)).isEmpty();
      if (unwanted && room-- > 0) {
        changes().put(new PendingSnapshotDeletion(inventory.region(), id, true));
      }
    }
  }

  private void failed(ReportMessage.AttemptFailed report) {
    Optional<AgentTask> found = task(report).filter(t -> t.phase() == AgentTask.Phase.DISPATCHED);
    if (found.isEmpty() || found.get().dispatch() != report.head().dispatch()) {
      changes().countFenced();
      return;
    }
    failed(found.get(), report);
    changes()
        .countRepeat(
            found.get(), report.code().isOutage() ? RepeatReason.OUTAGE : RepeatReason.FAILED);
  }

  private void failed(AgentTask task, ReportMessage.AttemptFailed report) {
    FailureCode code = report.code();
    if (code == FailureCode.AGENT_STOPPING) {
      changes().put(task.parked(engineTime()));
      return;
    }
    if (code == FailureCode.NO_TICKET || code == FailureCode.NO_AGENT) {
      waits().handedBack(task, code, report.reason().by(report.region()));
      return;
    }
    if (code == FailureCode.PAUSED || code == FailureCode.CANCELLED) {
      // The task still exists, so its target is not paused or cancelled, and the agent has followed
      // an outdated directive. Retry the task, and send the current directives.
      changes().put(task.parked(engineTime().plus(Backoff.TASK.after(1))));
      changes().sendDirectives(task.jobId());
      return;
    }
    if (code == FailureCode.NEEDS_UPGRADE && new FaultySourceDecider(context).tryNextSource(task)) {
      return;
    }
    attemptFailed(task, code, report.reason().by(report.region()));
  }

  /**
   * Handles a failed attempt: the task is tried again after a pause, or its target fails. During an
   * outage, copies keep waiting, however often the attempt fails. Imports and operations have a
   * user waiting, so they tolerate only outages of a store or a key service.
   */
  void attemptFailed(AgentTask task, FailureCode code, String reason) {
    if (code == FailureCode.NEEDS_UPGRADE && waits().holdsForUpgrade(task, reason)) {
      return;
    }
    AgentTask failed = task.afterFailure(liveness().bytesDone(task.taskId()));
    boolean again = code.retryable() && failed.failures() < EnginePolicy.ATTEMPTS_PER_TASK;
    if (task.work() instanceof AgentTask.Delete) {
      waits().tryLater(failed);
      return;
    }
    if (task.work() instanceof AgentTask.Check check) {
      // Retry a stalled check only a limited number of times, so that one hanging file does not
      // block the checks of the region's other snapshots.
      if (again || (code.isOutage() && code != FailureCode.STALLED)) {
        waits().tryLater(failed);
      } else {
        checks().ended(task, check, check.snapshots().size());
      }
      return;
    }
    if (task.work() instanceof AgentTask.Operate) {
      if (!waits().holdsOperation(task, code, reason)) {
        operateFailed(failed, again, reason);
      }
      return;
    }
    Optional<TargetCopy> target = state().target(task.targetId());
    if (target.isEmpty() || target.get().state().isEnd()) {
      changes().remove(task.key());
      return;
    }
    if (waits().isDueToSendLimit(task, code)) {
      // Removing the task puts its segment back into the queue. The site keeps the blocks that it
      // has.
      changes().remove(task.key());
      return;
    }
    TargetCopy counted = target.get().withFailedAttempt();
    changes().put(counted);
    // Tries another source after repeated corrupt transfers, because a faulty source looks like a
    // faulty network. If there is no other source, the copy waits.
    if (code == FailureCode.TRANSFER_CORRUPT
        && task.dispatch() >= CORRUPT_TRIES
        && new FaultySourceDecider(context).reportAndFailOver(counted, task)) {
      return;
    }
    if (code.isServiceOutage() || (code.isOutage() && !counted.imported())) {
      waits().heldUp(task, counted, code, reason);
    } else if (again && code == FailureCode.STALLED) {
      waits().heldUp(failed, counted, code, reason);
    } else if (again) {
      waits().tryLater(failed);
    } else if (code.mayBeDamage()) {
      new FaultySourceDecider(context).failed(counted, task, code, reason);
    } else {
      lifecycle().fail(counted, code, reason);
    }
  }

  private void operateFailed(AgentTask failed, boolean again, String reason) {
    if (again) {
      waits().tryLater(failed);
      return;
    }
    state()
        .operation(failed.jobId())
        .ifPresent(operation -> new KeyReportDecider(context).failed(operation, reason));
    changes().remove(failed.key());
  }
}
