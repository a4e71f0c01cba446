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
import io.sealift.coordinator.policy.QuotaValidator;
import io.sealift.coordinator.policy.copy.DeltaBaseSelector;
import io.sealift.coordinator.policy.copy.SharedFiles;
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
import io.sealift.protocol.message.TaskHeader;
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
  private static final int MAX_CORRUPT_ATTEMPTS = 3;

  void decide(ReportMessage message) {
    switch (message) {
      case ReportMessage.TargetPrepared prepared -> onTargetPrepared(prepared);
      case ReportMessage.SegmentSealed sealed ->
          onSegmentStored(
              sealed.head(),
              new SealedSegment(sealed.snapshotId(), sealed.receipt(), sealed.transferredBytes()));
      case ReportMessage.SegmentsLinked linked ->
          linked
              .receipts()
              .forEach(receipt ->
                  onSegmentStored(
                      linked.head(), new SealedSegment(linked.snapshotId(), receipt, 0)));
      case ReportMessage.LinkingEnded ended -> onLinkingEnded(ended);
      case ReportMessage.TargetCommitted committed -> onTargetCommitted(committed);
      case ReportMessage.SnapshotsDeleted deleted -> {
        onSnapshotsDeleted(deleted);
        task(deleted).ifPresent(task -> changes().remove(task.key()));
      }
      case ReportMessage.SnapshotsVerified verified ->
          integrityChecks().applyVerification(verified, runningOperation(verified));
      case ReportMessage.DamageSuspected suspected ->
          integrityChecks()
              .checkSuspect(suspected.region(), suspected.snapshotId(), suspected.segment());
      case ReportMessage.KeyChanged changed -> onKeyChanged(changed);
      case ReportMessage.ManifestPage page ->
          new RebuildReportDecider(context).onPage(page, runningOperation(page));
      case ReportMessage.ManifestsRead read ->
          new RebuildReportDecider(context).onManifestsRead(read, runningOperation(read));
      case ReportMessage.NumberSeen seen ->
          new JournalLossDetector(context).recordHighestNumber(seen);
      case ReportMessage.RevocationsSeen seen ->
          new LostRevocationRestorer(context, seen.region())
              .restoreFrom(seen.revocations(), seen.outdated());
      case ReportMessage.ViewEntriesSeen seen ->
          seen.entries()
              .forEach(entry ->
                  new LostReleaseRestorer(context, seen.region())
                      .restoreFrom(new SignedImage(entry.text(), entry.signature())));
      case ReportMessage.StoreInventory inventory -> onStoreInventory(inventory);
      case ReportMessage.AttemptFailed failed -> onFailureReport(failed);
      // EngineDecider handles these itself.
      case ReportMessage.AttemptsRunning _, ReportMessage.KeyRingChecked _ -> {}
    }
  }

  private TaskRetryScheduler retryScheduler() {
    return new TaskRetryScheduler(context);
  }

  private IntegrityCheckDecider integrityChecks() {
    return new IntegrityCheckDecider(context);
  }

  private Optional<AgentTask> task(AttemptReport report) {
    return state().task(report.head().taskId());
  }

  private Optional<TargetCopy> target(AttemptReport report) {
    TargetId id = new TargetId(report.head().jobId(), report.head().region());
    return state().target(id);
  }

  private void onTargetPrepared(ReportMessage.TargetPrepared report) {
    Optional<TargetCopy> target = target(report);
    List<SnapshotId> reportedIds =
        report.snapshots().stream().map(PreparedSnapshot::snapshotId).toList();
    boolean isCurrent =
        task(report).isPresent()
            && target.isPresent()
            && target.get().state() instanceof TargetState.Preflight
            && target.get().snapshots().equals(reportedIds);
    if (!isCurrent) {
      changes().countFenced();
      return;
    }
    DeltaBaseSelector baseSelector = new DeltaBaseSelector(state());
    for (int disk = 0; disk < reportedIds.size(); disk++) {
      Snapshot snapshot = state().snapshot(reportedIds.get(disk)).orElseThrow();
      Optional<SnapshotId> base =
          snapshot.base().isPresent()
              ? snapshot.base()
              : baseSelector.selectForCopy(target.get(), disk, snapshot);
      Snapshot prepared = snapshot.prepared(report.snapshots().get(disk)).withBase(base);
      changes()
          .put(prepared.withCheckedAt(new SharedFiles(state()).inheritedCheck(prepared, now())));
    }
    task(report).ifPresent(task -> changes().remove(task.key()));
    lifecycle().create(target.get());
  }

  private void onLinkingEnded(ReportMessage.LinkingEnded report) {
    Optional<AgentTask> task = task(report).filter(open -> open.work() instanceof AgentTask.Link);
    if (task.isEmpty()) {
      changes().countFenced();
      return;
    }
    changes().remove(task.get().key());
    state().target(task.get().targetId()).ifPresent(lifecycle()::commitIfComplete);
  }

  private void onSegmentStored(TaskHeader head, SealedSegment stored) {
    Segment segment = new Segment(stored.snapshotId(), stored.receipt().segment());
    Optional<TargetCopy> target = state().openWork().openTargetOf(stored.snapshotId());
    boolean isExpected =
        target.isPresent()
            && target.get().id().equals(new TargetId(head.jobId(), head.region()))
            && lifecycle().isPrepared(target.get())
            && !(target.get().state() instanceof TargetState.Committing)
            && isExpectedSegment(target.get(), segment);
    boolean isFirstResult =
        state().find(SealedSegment.key(segment.snapshotId(), segment.segment())).isEmpty();
    if (!isExpected || !isFirstResult) {
      changes().countFenced();
      return;
    }
    Optional<String> quotaError = quotaError(target.get(), stored.receipt().storedBytes());
    if (quotaError.isPresent()) {
      lifecycle().fail(target.get(), FailureCode.QUOTA_EXCEEDED, quotaError.get());
      return;
    }
    changes().put(stored);
    state()
        .openWork()
        .taskFor(segment)
        .flatMap(state()::task)
        .ifPresent(task -> {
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
  private Optional<String> quotaError(TargetCopy target, long bytes) {
    Optional<String> quotaError =
        QuotaValidator.describeExcess(state(), target.account(), target.region(), bytes);
    if (quotaError.isEmpty()
        || state().job(target.jobId()).orElseThrow().kind() == JobKind.REPAIR
        || Restore.awaitsComparison(state(), target.region())) {
      return Optional.empty();
    }
    return quotaError;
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

  private boolean isExpectedSegment(TargetCopy target, Segment segment) {
    Snapshot snapshot = state().snapshot(segment.snapshotId()).orElseThrow();
    if (target.imported()) {
      return segment.segment() < snapshot.geometry().segmentCount();
    }
    return snapshot
        .source()
        .flatMap(source -> state().snapshot(source.snapshotId()))
        .flatMap(Snapshot::committed)
        .filter(source -> source.hasData(segment.segment()))
        .isPresent();
  }

  private void onTargetCommitted(ReportMessage.TargetCommitted report) {
    Optional<TargetCopy> target = target(report);
    List<SnapshotId> reportedIds =
        report.snapshots().stream().map(CommittedSnapshot::snapshotId).toList();
    // Accept only a report of a current commit task. After a restore, a late report may belong to a
    // task from before the restore.
    boolean isCurrent =
        task(report).isPresent()
            && target.isPresent()
            && target.get().state() instanceof TargetState.Committing
            && SnapshotCommitBatch.of(state(), target.get()).equals(reportedIds);
    if (!isCurrent) {
      changes().countFenced();
      return;
    }
    if (!lifecycle().recordCommit(target.get(), report.snapshots())) {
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
  private void onSnapshotsDeleted(ReportMessage.SnapshotsDeleted report) {
    if (state().openWork().isRebuilding(report.head().region())) {
      return;
    }
    for (SnapshotId id : report.snapshots()) {
      state()
          .find(PendingSnapshotDeletion.class, PendingSnapshotDeletion.key(id))
          .filter(deletion -> deletion.region().equals(report.head().region()))
          .ifPresent(deletion -> changes().remove(deletion.key()));
    }
  }

  private Optional<Operation> runningOperation(AttemptReport report) {
    return state()
        .operation(report.head().jobId())
        .filter(operation -> operation.state() == OperationState.RUNNING);
  }

  private void onKeyChanged(ReportMessage.KeyChanged report) {

    new KeyReportDecider(context).keyChanged(report, runningOperation(report));
    task(report).ifPresent(task -> changes().remove(task.key()));
  }

  /**
   * Schedules the deletion of orphaned snapshots in an agent's inventory: those that have no
   * manifest and are unknown to the journal.
   */
  private void onStoreInventory(ReportMessage.StoreInventory inventory) {
    if (!RebuildScheduler.mayDeleteUnknown(state(), inventory.region())) {
      return;
    }
    int pendingDeletions = state().pendingDeletions().count(inventory.region());
    // Limit the number of pending deletions, because an agent could report snapshots that do not
    // exist. Snapshots over the limit appear again in the agent's next inventory.
    int remainingCapacity = ReportMessage.StoreInventory.MAX_SNAPSHOTS - pendingDeletions;
    for (SnapshotId id : inventory.uncommitted()) {
      Optional<Snapshot> snapshot = state().snapshot(id);
      boolean isOrphan =
          snapshot.isEmpty() && state().find(PendingSnapshotDeletion.key(id)).isEmpty();
      if (isOrphan && remainingCapacity-- > 0) {
        changes().put(new PendingSnapshotDeletion(inventory.region(), id, true));
      }
    }
  }

  private void onFailureReport(ReportMessage.AttemptFailed report) {
    Optional<AgentTask> dispatchedTask =
        task(report).filter(task -> task.phase() == AgentTask.Phase.DISPATCHED);
    if (dispatchedTask.isEmpty() || dispatchedTask.get().dispatch() != report.head().dispatch()) {
      changes().countFenced();
      return;
    }
    onFailureReport(dispatchedTask.get(), report);
    changes()
        .countRepeat(
            dispatchedTask.get(),
            report.code().isOutage() ? RepeatReason.OUTAGE : RepeatReason.FAILED);
  }

  private void onFailureReport(AgentTask task, ReportMessage.AttemptFailed report) {
    FailureCode code = report.code();
    if (code == FailureCode.AGENT_STOPPING) {
      changes().put(task.parked(engineTime()));
      return;
    }
    if (code == FailureCode.NO_TICKET || code == FailureCode.NO_AGENT) {
      retryScheduler().retryUnstarted(task, code, report.reason().attributedTo(report.region()));
      return;
    }
    if (code == FailureCode.PAUSED || code == FailureCode.CANCELLED) {
      // The task still exists, so its target is not paused or cancelled, and the agent has followed
      // an outdated directive. Retry the task, and send the current directives.
      changes().put(task.parked(engineTime().plus(Backoff.TASK.delayAfter(1))));
      changes().sendDirectives(task.jobId());
      return;
    }
    if (code == FailureCode.NEEDS_UPGRADE && new FaultySourceDecider(context).tryNextSource(task)) {
      return;
    }
    attemptFailed(task, code, report.reason().attributedTo(report.region()));
  }

  /**
   * Handles a failed attempt: the task is tried again after a pause, or its target fails. During an
   * outage, copies keep waiting, however often the attempt fails. Imports and operations have a
   * user waiting, so they tolerate only outages of a store or a key service.
   */
  void attemptFailed(AgentTask task, FailureCode code, String reason) {
    if (code == FailureCode.NEEDS_UPGRADE && retryScheduler().postponeForUpgrade(task, reason)) {
      return;
    }
    AgentTask failedTask = task.afterFailure(liveness().bytesDone(task.taskId()));
    boolean shouldRetry =
        code.retryable() && failedTask.failures() < EnginePolicy.ATTEMPTS_PER_TASK;
    if (task.work() instanceof AgentTask.Delete) {
      retryScheduler().scheduleRetry(failedTask);
      return;
    }
    if (task.work() instanceof AgentTask.Check check) {
      // Retry a stalled check only a limited number of times, so that one hanging file does not
      // block the checks of the region's other snapshots.
      if (shouldRetry || (code.isOutage() && code != FailureCode.STALLED)) {
        retryScheduler().scheduleRetry(failedTask);
      } else {
        integrityChecks().endCheck(task, check, check.snapshots().size());
      }
      return;
    }
    if (task.work() instanceof AgentTask.Operate) {
      if (!retryScheduler().postponeOperation(task, code, reason)) {
        onOperationAttemptFailed(failedTask, shouldRetry, reason);
      }
      return;
    }
    Optional<TargetCopy> target = state().target(task.targetId());
    if (target.isEmpty() || target.get().state().isTerminal()) {
      changes().remove(task.key());
      return;
    }
    if (retryScheduler().isDueToSendLimit(task, code)) {
      // Removing the task puts its segment back into the queue. The site keeps the blocks that it
      // has.
      changes().remove(task.key());
      return;
    }
    TargetCopy updatedTarget = target.get().withFailedAttempt();
    changes().put(updatedTarget);
    // Tries another source after repeated corrupt transfers, because a faulty source looks like a
    // faulty network. If there is no other source, the copy waits.
    if (code == FailureCode.TRANSFER_CORRUPT
        && task.dispatch() >= MAX_CORRUPT_ATTEMPTS
        && new FaultySourceDecider(context).reportAndFailOver(updatedTarget, task)) {
      return;
    }
    if (code.isServiceOutage() || (code.isOutage() && !updatedTarget.imported())) {
      retryScheduler().postponeOrFail(task, updatedTarget, code, reason);
    } else if (shouldRetry && code == FailureCode.STALLED) {
      retryScheduler().postponeOrFail(failedTask, updatedTarget, code, reason);
    } else if (shouldRetry) {
      retryScheduler().scheduleRetry(failedTask);
    } else if (code.mayBeDamage()) {
      new FaultySourceDecider(context).onTaskFailed(updatedTarget, task, code, reason);
    } else {
      lifecycle().fail(updatedTarget, code, reason);
    }
  }

  private void onOperationAttemptFailed(AgentTask failedTask, boolean shouldRetry, String reason) {
    if (shouldRetry) {
      retryScheduler().scheduleRetry(failedTask);
      return;
    }
    state()
        .operation(failedTask.jobId())
        .ifPresent(operation -> new KeyReportDecider(context).failOperation(operation, reason));
    changes().remove(failedTask.key());
  }
}
