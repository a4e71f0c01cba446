package io.sealift.coordinator.decision.scrub;

import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.SnapshotCommitBatch;
import io.sealift.coordinator.decision.lifecycle.SourceFailover;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Handles reports from a copy or a client that a region has sent corrupt data: has the source
 * checked, and switches the copy to another source.
 */
public record FaultySourceDecider(DecisionContext context) implements Decider {
  /**
   * The maximum number of digest mismatch reports stored per snapshot and account. A limit is
   * needed because an account can report with any number of access keys. At the limit, the oldest
   * report is evicted.
   */
  static final int MAX_REPORTS = 1_000;

  /**
   * The minimum number of tries before a task that fails with {@code NEEDS_UPGRADE} switches to
   * another source. The number grows with each switch, because switching is useless if all sources
   * have such a manifest.
   */
  private static final int MIN_TRIES = 4;

  private static final int MAX_TRIES = 12;

  /**
   * Handles a failed copy task. If the source is at fault and another source is available, the copy
   * switches to that source. Otherwise the target fails.
   */
  public void onTaskFailed(TargetCopy target, AgentTask task, FailureCode code, String reason) {
    List<Snapshot> sources = sources(target, task);
    int segment = task.work() instanceof AgentTask.Segment work ? work.segment() : 0;
    sources.forEach(
        source -> integrityChecks().checkSuspect(source.region(), source.snapshotId(), segment));
    if (sources.isEmpty() || !code.blamesSource()) {
      lifecycle().fail(target, code, reason);
      return;
    }
    if (!reportAndFailOver(target, task)) {
      Snapshot faulty = sources.get(0);
      lifecycle()
          .fail(
              target,
              code,
              "region %s cannot send %s correctly, and no other copy is within reach: %s"
                  .formatted(faulty.region(), describeSource(target, faulty), reason));
    }
  }

  /**
   * Marks the task's source snapshots as faulty, and switches the target to the best other source.
   * Returns false if there is none.
   */
  public boolean reportAndFailOver(TargetCopy target, AgentTask task) {
    sources(target, task).forEach(source -> recordMismatch(source, target.reporter()));
    return new SourceFailover(context).switchToBest(target);
  }

  /**
   * Switches to another source after a task has repeatedly failed with {@code NEEDS_UPGRADE}, so
   * that a source cannot block a copy by claiming to run a newer release. The old source is not
   * marked as faulty. Returns whether the source has changed.
   */
  public boolean tryNextSource(AgentTask task) {
    Optional<TargetCopy> target =
        state().target(task.targetId()).filter(candidate -> !candidate.state().isTerminal());
    if (target.isEmpty()
        || task.dispatch() < Math.min(MAX_TRIES, MIN_TRIES + target.get().failedAttempts())
        || !(task.work() instanceof AgentTask.Segment
            || task.work() instanceof AgentTask.Prepare)) {
      return false;
    }
    List<Snapshot> sources = sources(target.get(), task);
    return !sources.isEmpty()
        && new SourceFailover(context)
            .switchToNext(target.get().withFailedAttempt(), sources.get(0).region());
  }

  private List<Snapshot> sources(TargetCopy target, AgentTask task) {
    List<SnapshotId> disks =
        task.work() instanceof AgentTask.Segment work
            ? List.of(work.snapshotId())
            : SnapshotCommitBatch.of(state(), target);
    return disks.stream()
        .flatMap(id -> state().snapshot(id).flatMap(Snapshot::source).stream())
        .flatMap(source -> state().snapshot(source.snapshotId()).stream())
        .toList();
  }

  /**
   * Describes the source for a message. Names its image only if the target's account may see it.
   */
  private String describeSource(TargetCopy target, Snapshot source) {
    return state()
        .imagesOf(source.snapshotId())
        .filter(image -> state().images().relation(target.account(), image).isPresent())
        .findFirst()
        .map(image -> "%s (%s)".formatted(image.version(), image.imageId()))
        .orElse("snapshot " + source.snapshotId());
  }

  /**
   * Records a client's report that a snapshot's data does not match its digest, and has the
   * snapshot checked. The API has checked that the access key may read the snapshot.
   */
  public String onMismatchReported(AccountId account, SnapshotRepairCommand.ReportMismatch report) {
    DigestMismatch.Reporter reporter = DigestMismatch.Reporter.ofKey(account, report.accessKeyId());
    state()
        .snapshot(report.snapshotId())
        .filter(source -> !reporter.distrusts(state(), source.snapshotId()))
        .ifPresent(source -> {
          recordMismatch(source, reporter);
          integrityChecks().checkSuspect(source);
        });
    return report.snapshotId().value();
  }

  private void recordMismatch(Snapshot source, DigestMismatch.Reporter reporter) {
    if (reporter.distrusts(state(), source.snapshotId())) {
      return;
    }
    DigestMismatch.of(state(), source.snapshotId()).stream()
        .filter(other -> other.reporter().account().equals(reporter.account()))
        .sorted(Comparator.comparing(DigestMismatch::since).reversed())
        .skip(MAX_REPORTS - 1)
        .forEach(oldest -> changes().remove(oldest.key()));
    changes().put(new DigestMismatch(source.snapshotId(), reporter, now()));
  }

  private IntegrityCheckDecider integrityChecks() {
    return new IntegrityCheckDecider(context);
  }
}
