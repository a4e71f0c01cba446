package io.sealift.coordinator.decision.scrub;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.SharedFileChecks;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.ReportMessage.SnapshotsVerified;
import io.sealift.protocol.message.SnapshotVerificationProblem;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.UntrustedText;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Handles the results of integrity checks of snapshots: scrubs, users' verifications, and checks of
 * suspected damage. Only a check by an agent of the snapshot's own region can mark it as damaged.
 */
public record IntegrityCheckDecider(DecisionContext context) implements Decider {

  /**
   * The maximum number of pending checks of suspected damage in a region. Further suspicions are
   * dropped, because another region could invent any number.
   */
  private static final int MAX_SUSPICIONS_PER_REGION = 32;

  /**
   * Whether integrity checks and repairs may run in the region: it must be usable, and must not
   * await its comparison after a restore.
   */
  public static boolean mayRun(ClusterState state, RegionId region) {
    return !Restore.awaitsComparison(state, region)
        && UnusableReason.ofRegion(state, region).isEmpty();
  }

  /**
   * Whether the snapshot has a manifest and, as far as the journal knows, agents can decrypt it.
   */
  static boolean isReadable(ClusterState state, Snapshot snapshot) {
    return snapshot.committed().isPresent() && UnusableReason.ofAccess(state, snapshot).isEmpty();
  }

  /** Starts a check of a snapshot's manifest and one segment, even if the scrub is off. */
  public void checkSuspect(RegionId region, SnapshotId id, int segment) {
    state()
        .snapshot(id)
        .filter(snapshot -> snapshot.region().equals(region))
        .ifPresent(snapshot -> checkSuspect(snapshot, segment, segment + 1));
  }

  /** Starts a check of a whole snapshot. */
  void checkSuspect(Snapshot snapshot) {
    snapshot.committed().ifPresent(data -> checkSuspect(snapshot, 0, data.segments().length()));
  }

  private void checkSuspect(Snapshot snapshot, int firstSegment, int endSegment) {
    if (snapshot.status() != Snapshot.Status.AVAILABLE
        || snapshot.committed().isEmpty()
        || !mayRun(state(), snapshot.region())) {
      return;
    }
    SnapshotVerificationRange range =
        SnapshotVerificationRange.of(
            snapshot.committed().get(), snapshot.digest(), firstSegment, endSegment);
    var check = new AgentTask.Check(List.of(range), Optional.empty(), Optional.empty());
    TargetId queue = new TargetId(AgentTask.Check.SUSPICION_JOB_ID, snapshot.region());
    Collection<AgentTask> openTasks = state().openWork().tasksOf(queue);
    if (openTasks.size() < MAX_SUSPICIONS_PER_REGION
        && openTasks.stream().noneMatch(task -> task.work().equals(check))) {
      lifecycle().startTask(queue, check);
    }
  }

  /**
   * Applies an agent's report on an integrity check: marks snapshots as damaged or intact, and ends
   * the task.
   *
   * @param operation the running operation that the report names
   */
  public void applyVerification(SnapshotsVerified report, Optional<Operation> operation) {
    Optional<AgentTask> task = state().task(report.head().taskId());
    if (task.isPresent() && task.get().work() instanceof AgentTask.Check check) {
      long unchecked = 0;
      for (SnapshotVerificationRange range : check.snapshots()) {
        // A check of several suspects is that of the relatives, so it starts no further one.
        boolean checksRelatives = check.reached().isEmpty() && check.snapshots().size() > 1;
        List<SnapshotVerificationProblem> problems =
            recordDamage(range.snapshotId(), report, !checksRelatives);
        if (problems.isEmpty() && coversWholeSnapshot(range)) {
          check.reached().ifPresent(pass -> onCheckPassed(range.snapshotId(), pass.startedAt()));
        }
        // A snapshot can span several tasks, so count it as unchecked only at segment 0. But count
        // a pass's first failure at any segment, or the pass could claim to have checked all.
        boolean isFirst = unchecked + check.reached().map(Scrub.Pass::unchecked).orElse(0L) == 0;
        if ((range.firstSegment() == 0 || isFirst)
            && !problems.isEmpty()
            && problems.stream().noneMatch(SnapshotVerificationProblem::damage)) {
          unchecked++;
        }
      }
      endCheck(task.get(), check, unchecked);
    } else if (operation.isPresent()
        && operation.get().kind() instanceof Operation.Verification verification) {
      changes().put(applyVerification(operation.get(), verification, report));
      task.ifPresent(finishedTask -> changes().remove(finishedTask.key()));
    } else {
      changes().countFenced();
    }
  }

  private Operation applyVerification(
      Operation operation, Operation.Verification verification, SnapshotsVerified report) {
    boolean allDisksPresent = true;
    for (SnapshotId id : verification.snapshots()) {
      allDisksPresent &= findFinished(id).isPresent();
      if (recordDamage(id, report, true).isEmpty()) {
        Instant started = verification.startedAt().orElse(operation.createdAt());
        onCheckPassed(id, started);
        // Clear the digest mismatches reported before this verification. Scrubs never clear them,
        // or a hostile region could erase them by claiming to pass its regular checks.
        DigestMismatch.of(state(), id).stream()
            .filter(mismatch -> !mismatch.since().isAfter(started))
            .forEach(mismatch -> changes().remove(mismatch.key()));
      }
    }
    if (!allDisksPresent) {
      return operation.failed(
          "a disk of the image was deleted, lost or repaired during the check", now());
    }
    if (report.problems().isEmpty()
        && verification.snapshots().stream()
            .anyMatch(id -> findFinished(id).flatMap(Snapshot::damage).isPresent())) {
      return operation.failed("other work found damage during the check; verify it again", now());
    }
    if (report.problems().isEmpty()) {
      return operation.succeeded(
          "%d blocks verified, %d bytes".formatted(report.blocks(), report.plainBytes()), now());
    }
    String reasons =
        UntrustedText.allAttributedTo(
            report.region(),
            report.problems().stream().map(SnapshotVerificationProblem::reason).toList());
    boolean isDamaged = report.problems().stream().anyMatch(SnapshotVerificationProblem::damage);
    String message =
        isDamaged
            ? "the image is damaged (%s); Sealift repairs it if another region has a healthy copy"
                .formatted(reasons)
            : reasons;
    return operation.failed(message, now());
  }

  private boolean coversWholeSnapshot(SnapshotVerificationRange range) {
    return findFinished(range.snapshotId())
        .flatMap(Snapshot::fullVerificationRange)
        .filter(range::equals)
        .isPresent();
  }

  /**
   * Marks a damaged snapshot as intact after a successful check, but only if the damage was
   * recorded before the check started. Later damage may be in a block that the check had already
   * passed.
   */
  private void onCheckPassed(SnapshotId id, Instant started) {
    findFinished(id)
        .filter(snapshot ->
            snapshot.damage().filter(damage -> !damage.since().isAfter(started)).isPresent())
        .ifPresent(health()::markIntact);
  }

  /** Records the damage of one snapshot, if there is any. Returns all its problems. */
  private List<SnapshotVerificationProblem> recordDamage(
      SnapshotId id, SnapshotsVerified report, boolean spreads) {
    List<SnapshotVerificationProblem> problems =
        report.problems().stream().filter(problem -> problem.snapshotId().equals(id)).toList();
    problems.stream()
        .filter(SnapshotVerificationProblem::damage)
        .findFirst()
        .ifPresent(damage ->
            findFinished(id)
                .ifPresent(snapshot -> {
                  health().markDamaged(snapshot, damage.reason().attributedTo(report.region()));
                  if (spreads && snapshot.status() == Snapshot.Status.AVAILABLE) {
                    new SharedFileChecks(context).onDamaged(snapshot);
                  }
                }));
    return problems;
  }

  private Optional<Snapshot> findFinished(SnapshotId id) {
    return state()
        .snapshot(id)
        .filter(snapshot ->
            snapshot.status() == Snapshot.Status.AVAILABLE
                || snapshot.status() == Snapshot.Status.DAMAGED);
  }

  /**
   * Removes an ended check task, and advances the scrub past the task's snapshots.
   *
   * @param unchecked how many of these snapshots could not be checked
   */
  public void endCheck(AgentTask task, AgentTask.Check check, long unchecked) {
    changes().remove(task.key());
    check
        .reached()
        .ifPresent(
            pass -> new ScrubScheduler(context).stepEnded(task.region(), pass.skipping(unchecked)));
  }
}
