package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.copy.SharedFiles;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.RegionTraffic;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CommittedSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * Changes the state of a target, and everything that depends on it: image, tasks, job, deletions
 * and the events for users.
 */
public record TargetLifecycle(DecisionContext context) implements Decider {
  /**
   * Starts a target or continues it after a pause. A target that has its data keys skips the
   * preflight checks.
   */
  public void admit(TargetCopy target) {
    if (isPrepared(target)) {
      create(target);
    } else {
      transition(target, new TargetState.Preflight(now()));
      startTask(target.id(), new AgentTask.Prepare());
    }
    setImageStatus(target, ImageStatus.CREATING);
  }

  /**
   * Starts copying or uploading the target's segments. Its data keys must already have been
   * created.
   */
  public void create(TargetCopy target) {
    TargetCopy creating = transition(target, new TargetState.Creating(now()));
    if (state().job(target.jobId()).flatMap(CopyJob::maxBytesPerSecond).isPresent()) {
      // Resend the rate limit: the number of agents that share it may have changed.
      changes().sendDirectives(target.jobId());
    }
    linkOrCommit(creating);
  }

  /**
   * Links the equal segments of a copy that has no segment yet. Later ones are linked one by one.
   */
  private void linkOrCommit(TargetCopy target) {
    boolean isNew =
        target.state() instanceof TargetState.Creating
            && state().segments().plainBytes(target.snapshots()) == 0
            && state().openWork().tasksOf(target.id()).isEmpty()
            && !state().openWork().pending(target.id()).isEmpty();
    if (isNew && new SharedFiles(state()).startsWithLinks(target)) {
      startTask(target.id(), new AgentTask.Link());
    } else {
      commitIfComplete(target);
    }
  }

  /**
   * Starts writing a copy's manifests once all its segments are stored. Does nothing for an import,
   * which the user must complete explicitly.
   */
  public void commitIfComplete(TargetCopy target) {
    boolean copying = target.state() instanceof TargetState.Creating && !target.imported();
    boolean idle = state().openWork().tasksOf(target.id()).isEmpty();
    if (copying && idle && state().openWork().pending(target.id()).isEmpty()) {
      commit(target);
    }
  }

  public void commit(TargetCopy target) {
    restart(transition(target, new TargetState.Committing(now())));
  }

  /**
   * Publishes the task that the target needs in its current state. Does nothing while the region
   * awaits its comparison after a restore.
   */
  public void restart(TargetCopy target) {
    if (awaitsComparison(target)) {
      return;
    }
    if (target.state() instanceof TargetState.Preflight) {
      startTask(target.id(), new AgentTask.Prepare());
    } else if (target.state() instanceof TargetState.Committing) {
      startTask(target.id(), new AgentTask.Commit());
    } else {
      linkOrCommit(target);
    }
  }

  /**
   * Replaces a target's tasks after it has switched to another source. If the new source lists
   * additional segments, a target that was already committing goes back to copying.
   */
  void onSourceChanged(TargetCopy target) {
    dropTasks(target.id());
    if (target.state() instanceof TargetState.Committing
        && !state().openWork().pending(target.id()).isEmpty()) {
      create(target);
    } else {
      restart(target);
    }
  }

  private boolean awaitsComparison(TargetCopy target) {
    return Restore.awaitsComparison(state(), target.region());
  }

  /**
   * Records the written manifests, then commits the remaining snapshots or completes the target.
   * The segment records are removed, because each manifest now lists its snapshot's files.
   *
   * @return false, with nothing changed, if the region reports more data than a disk can hold
   */
  public boolean recordCommit(TargetCopy target, List<CommittedSnapshot> manifests) {
    if (!manifests.stream()
        .allMatch(manifest ->
            manifest.fits(state().snapshot(manifest.snapshotId()).orElseThrow().geometry()))) {
      return false;
    }
    for (CommittedSnapshot manifest : manifests) {
      SnapshotId id = manifest.snapshotId();
      long transferredBytes = state().segments().transferredBytes(id);
      changes().put(state().snapshot(id).orElseThrow().committed(manifest, transferredBytes));
    }
    dropTasks(target.id());
    if (SnapshotCommitBatch.of(state(), target).isEmpty()) {
      markAvailable(target);
    } else {
      restart(target);
    }
    // Remove the segment records last. Otherwise a reader that applies the journal record by record
    // would see the target's progress drop.
    manifests.forEach(manifest -> removeSegments(manifest.snapshotId()));
    return true;
  }

  private void markAvailable(TargetCopy target) {
    target.snapshots().stream()
        .map(id -> state().snapshot(id).orElseThrow())
        .forEach(snapshot ->
            changes().put(new SharedFileChecks(context).onFinished(snapshot.available())));
    transition(
        target,
        new TargetState.Available(now(), state().segments().transferredBytes(target.snapshots())));
    setImageStatus(target, ImageStatus.AVAILABLE);
    target.image(state()).ifPresent(versionLifecycle()::imageFinished);
    new RebuildScheduler(context).onTargetFinished(target);
    if (target.imported()) {
      target.image(state()).ifPresent(new ImportJobFactory(context)::onImportFinished);
      new SourceFailover(context).onImportFinished(target);
    }
    for (SnapshotId id : target.snapshots()) {
      Snapshot snapshot = state().snapshot(id).orElseThrow();
      // The source has sent correct data, so remove this region's mismatch report about it.
      snapshot
          .source()
          .ifPresent(source -> changes().remove(target.reporter().key(source.snapshotId())));
      state()
          .references()
          .replacedBy(snapshot)
          .ifPresent(damaged -> replaceDamaged(damaged, snapshot));
    }
    evaluateJob(target.jobId());
  }

  /**
   * Replaces a broken snapshot with the snapshot that its repair has created, and deletes the
   * broken one.
   */
  private void replaceDamaged(Snapshot damaged, Snapshot replacement) {
    health().onRepaired(damaged, replacement);
    discard(damaged.region(), damaged.snapshotId());
    new SourceFailover(context).onSnapshotReplaced(damaged.snapshotId());
    // Delete the old files explicitly, because discard() keeps those of a lost snapshot.
    changes()
        .putIfChanged(new PendingSnapshotDeletion(damaged.region(), damaged.snapshotId(), false));
  }

  /**
   * Fails a target, unless its region still awaits its comparison after a restore. In that case the
   * target may have succeeded after the backup was taken, so it stays open. Its permissions are
   * checked again after the comparison.
   */
  public void fail(TargetCopy target, FailureCode code, String reason) {
    if (!awaitsComparison(target)) {
      failNow(target, code, reason);
    }
  }

  /** Fails a target, even if its region still awaits its comparison after a restore. */
  public void failNow(TargetCopy target, FailureCode code, String reason) {
    end(target, new TargetState.CreateFailed(now(), code, reason, bytesDone(target)));
    target
        .image(state())
        .ifPresent(image -> changes().put(image.withStatus(ImageStatus.CREATE_FAILED)));
    evaluateJob(target.jobId());
  }

  /**
   * Cancels a target, and discards its snapshots.
   *
   * @throws RefusedException with {@code CONFLICT} if the target is partly committed and its region
   *     awaits its comparison after a restore
   */
  public void cancel(TargetCopy target) {
    if (awaitsComparison(target) && isPartlyCommitted(target)) {
      // The comparison after the restore has already found some of the disks finished. A cancel
      // would delete them, and the comparison could then not recover the image.
      throw RefusedException.conflict(
          "region",
          "%s: %s; try again later"
              .formatted(target.region(), Restore.AWAITING_COMPARISON_MESSAGE));
    }
    end(target, new TargetState.Cancelled(now(), bytesDone(target)));
    target.image(state()).ifPresent(new HoldDecider(context)::onCopyCancelled);
    evaluateJob(target.jobId());
  }

  /** Returns the bytes copied so far, including partly copied segments, as shown to users. */
  private long bytesDone(TargetCopy target) {
    return state().openWork().bytesDone(target, liveness()::bytesDone);
  }

  /** Cancels an operation. Its agent learns of it from a directive. */
  public void cancel(Operation operation) {
    changes().put(operation.cancelled(now()));
    dropTasks(new TargetId(operation.operationId(), operation.region()));
    changes().sendDirectives(operation.operationId());
  }

  /** Pauses a target: removes its tasks, and tells agents to stop their running attempts. */
  void pause(TargetCopy target) {
    dropTasks(target.id());
    transition(target, new TargetState.Paused(now()));
    changes().sendDirectives(target.jobId());
  }

  public void resume(TargetCopy target) {
    transition(target, new TargetState.Waiting(now()));
    changes().sendDirectives(target.jobId());
  }

  private void end(TargetCopy target, TargetState endState) {
    boolean isUnfinished =
        !(target.state() instanceof TargetState.Committing) && !isPartlyCommitted(target);
    dropTasks(target.id());
    transition(target, endState);
    for (SnapshotId id : target.snapshots()) {
      discard(target.region(), id);
      if (isUnfinished && state().find(PendingSnapshotDeletion.key(id)).isPresent()) {
        changes().put(new PendingSnapshotDeletion(target.region(), id, true));
      }
    }
    changes().sendDirectives(target.jobId());
  }

  public void removeImage(ImageId imageId) {
    new ImageRemover(context).removeRecords(imageId);
  }

  /**
   * Removes a snapshot and its segments from the journal, and has their files deleted from the
   * store. The files are kept in two cases, so that a rebuild can still recover them: if the
   * snapshot is considered lost (its data may turn up again), or if it may have been finished after
   * the restored backup was taken.
   */
  public void discard(RegionId region, SnapshotId snapshotId) {
    state()
        .snapshot(snapshotId)
        .flatMap(snapshot -> Repair.runningTarget(state(), snapshot))
        .ifPresent(this::cancel);
    changes().remove(Repair.KIND + snapshotId);
    DigestMismatch.of(state(), snapshotId).forEach(report -> changes().remove(report.key()));
    boolean keepsFiles =
        state()
            .snapshot(snapshotId)
            .filter(snapshot ->
                snapshot.isLost()
                    || (snapshot.status() == Snapshot.Status.CREATING
                        && Restore.awaitsComparison(state(), region)))
            .isPresent();
    removeSegments(snapshotId);
    changes().remove(Snapshot.KIND + snapshotId);
    changes().remove(SnapshotAttributes.KIND + snapshotId);
    if (!keepsFiles) {
      changes().put(new PendingSnapshotDeletion(region, snapshotId, false));
    }
  }

  /**
   * Removes a snapshot's segment records, and adds their bytes to the region's traffic counter.
   * Doing so here writes that counter once per disk, instead of once per segment.
   */
  private void removeSegments(SnapshotId snapshotId) {
    long receivedBytes = state().segments().uncountedTraffic(snapshotId);
    if (receivedBytes > 0) {
      RegionId region = state().snapshot(snapshotId).orElseThrow().region();
      changes().put(RegionTraffic.of(state(), region).plus(receivedBytes, now()));
    }
    List.copyOf(state().segments().of(snapshotId).keySet())
        .forEach(segment -> changes().remove(SealedSegment.key(snapshotId, segment)));
  }

  TargetCopy transition(TargetCopy target, TargetState newState) {
    TargetCopy moved = target.withState(newState);
    changes().put(moved);
    changes()
        .emit(events().target(state(), moved, state().segments().plainBytes(moved.snapshots())));
    return moved;
  }

  /**
   * Writes a new operation to the journal, and publishes its task. A verification is queued instead
   * of starting immediately.
   */
  public void startOperation(Operation operation) {
    changes().put(operation);
    if (!operation.readsImage()) {
      startTask(new TargetId(operation.operationId(), operation.region()), new AgentTask.Operate());
    }
  }

  public void startTask(TargetId id, AgentTask.Work work) {
    changes()
        .dispatch(
            new AgentTask(
                new TaskId(TaskId.PREFIX + ids().next()),
                id.jobId(),
                id.region(),
                work,
                1,
                0,
                Optional.empty(),
                AgentTask.Phase.DISPATCHED,
                engineTime(),
                Optional.empty()));
  }

  private void dropTasks(TargetId id) {
    List.copyOf(state().openWork().tasksOf(id)).forEach(task -> changes().remove(task.key()));
  }

  private void setImageStatus(TargetCopy target, ImageStatus status) {
    target
        .image(state())
        .filter(image -> image.status() != status)
        .ifPresent(image -> changes().put(image.withStatus(status)));
  }

  public boolean isPartlyCommitted(TargetCopy target) {
    return target.snapshots().stream()
        .anyMatch(id -> state().snapshot(id).flatMap(Snapshot::committed).isPresent());
  }

  public boolean isPrepared(TargetCopy target) {
    return target.snapshots().stream()
        .map(state()::snapshot)
        .allMatch(snapshot -> snapshot.flatMap(Snapshot::prepared).isPresent());
  }

  /** Ends the job when all its targets have ended, and reopens it when one of them is retried. */
  void evaluateJob(CopyJobId jobId) {
    CopyJob job = state().job(jobId).orElseThrow();
    List<TargetState> states = state().targets(job).stream().map(TargetCopy::state).toList();
    JobState outcome = outcome(states);
    if (outcome == job.state()) {
      return;
    }
    if (outcome == JobState.RUNNING) {
      changes().put(job.withState(outcome).withFinishedAt(Optional.empty()));
    } else {
      CopyJob ended = job.withState(outcome).withFinishedAt(Optional.of(now()));
      changes().put(ended);
      changes().emit(events().ended(ended, ended.digest(state())));

      job.request(state()).ifPresent(request -> changes().put(request.withAt(engineTime())));
    }
  }

  private static JobState outcome(List<TargetState> states) {
    if (!states.stream().allMatch(TargetState::isTerminal)) {
      return JobState.RUNNING;
    }
    long available = states.stream().filter(TargetState.Available.class::isInstance).count();
    if (available == states.size()) {
      return JobState.SUCCEEDED;
    }
    if (available > 0) {
      return JobState.PARTIALLY_SUCCEEDED;
    }
    boolean anyFailed = states.stream().anyMatch(TargetState.CreateFailed.class::isInstance);
    return anyFailed ? JobState.FAILED : JobState.CANCELLED;
  }
}
