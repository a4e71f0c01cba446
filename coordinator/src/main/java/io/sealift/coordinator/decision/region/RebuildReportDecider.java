package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.scrub.ScrubScheduler;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RebuildProgress;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.message.ReportMessage.ManifestPage;
import io.sealift.protocol.message.ReportMessage.ManifestsRead;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Handles agents' reports during a rebuild. An agent lists its store in pages, sorted by snapshot
 * id, so each page covers a range of ids. If a snapshot in that range is not on the page, it is
 * missing from the store.
 */
public record RebuildReportDecider(DecisionContext context) implements Decider {
  /**
   * Compares one page of the agent's listing of the store with the catalogue. A repeated page
   * changes nothing, and a page after a gap is ignored.
   */
  public void onPage(ManifestPage page, Optional<Operation> runningOperation) {
    Optional<Operation> operation =
        runningOperation.filter(candidate -> hasComparedUpTo(candidate, page.after()));
    if (operation.isEmpty()) {
      changes().countFenced();
      return;
    }
    compare(operation.get(), reconciler -> reconciler.reconcilePage(page));
  }

  /**
   * Ends the rebuild after the agent has sent the last page of its listing of the store. If a page
   * is missing, the task runs again.
   */
  public void onManifestsRead(ManifestsRead report, Optional<Operation> runningOperation) {
    Optional<AgentTask> task = state().task(report.head().taskId());
    if (runningOperation.filter(candidate -> hasComparedUpTo(candidate, report.last())).isEmpty()
        || task.isEmpty()) {
      changes().countFenced();
      return;
    }
    Operation ended = compare(runningOperation.get(), StoreListingReconciler::end);
    Operation.Rebuild rebuild = (Operation.Rebuild) ended.kind();
    List<String> unadoptedIds =
        rebuild.adopt().stream().filter(id -> !id.equals(RecoveryApi.Rebuild.ALL)).toList();
    changes()
        .put(
            unadoptedIds.isEmpty()
                ? ended.succeeded(summary(rebuild), now())
                : ended.failed(
                    "no unsigned entry %s can be adopted: it has changed, or is in the catalogue already; %s"
                        .formatted(String.join(", ", unadoptedIds), summary(rebuild)),
                    now()));
    changes().remove(task.get().key());
    if (rebuild.effect() == Operation.Effect.ADD
        && (rebuild.tally().added() > 0 || Restore.awaitsComparison(state(), ended.region()))) {
      // Start a scrub, because records of damage may have been lost with the journal, and a rebuild
      // reads only manifests.
      new ScrubScheduler(context).startNow(ended.region());
    }
    new RestoreDecider(context).onCompared(ended);
  }

  /**
   * Whether the operation is a rebuild that has already compared all snapshots with ids up to
   * {@code last}.
   */
  private static boolean hasComparedUpTo(Operation operation, Optional<SnapshotId> last) {
    return operation.kind() instanceof Operation.Rebuild rebuild
        && last.filter(rebuild.tally()::isNew).isEmpty();
  }

  /**
   * Runs one step of a {@link StoreListingReconciler}, and saves its progress. A dry run reports
   * the changes without applying them.
   */
  private Operation compare(Operation operation, Consumer<StoreListingReconciler> step) {
    Operation.Rebuild rebuild = (Operation.Rebuild) operation.kind();
    BatchChanges.Savepoint savepoint = changes().savepoint();
    StoreListingReconciler reconciler = new StoreListingReconciler(context, operation);
    step.accept(reconciler);
    if (rebuild.effect() == Operation.Effect.TELL) {
      changes().undo(savepoint);
    } else if ((reconciler.progress().added() > rebuild.tally().added()
            || awaitsKey(operation.region()))
        && !rebuild.automatic()
        && Restore.of(state()).isEmpty()) {
      // Record a restore, so that rules release and delete nothing until an administrator confirms
      // it. The manifests just read do not say which versions were pinned or withdrawn. The step is
      // repeated after that, so that the versions which it finds belong to this restore.
      changes().undo(savepoint);
      changes()
          .put(
              new Restore(
                  Restore.timeAfter(JournalRevision.journalEpoch(state()), now()),
                  state().regions().stream().sorted().toList(),
                  false,
                  FinishedRestore.highestVersion(state()),
                  Optional.empty()));
      return compare(operation, step);
    }
    Operation updated = operation.withKind(reconciler.updatedRebuild());
    changes().putIfChanged(updated);
    return updated;
  }

  /**
   * Whether the region's store has snapshots that the journal does not know, and that a rebuild can
   * add only once their keys are usable again.
   */
  private boolean awaitsKey(RegionId region) {
    return PreexistingSnapshotsMarker.isIn(state(), region)
        && !UnreadableSnapshotsMarker.of(state(), region).keys().isEmpty();
  }

  private static String summary(Operation.Rebuild rebuild) {
    RebuildProgress progress = rebuild.tally();
    return "%ssnapshots: %d added, %d known, %d lost, %d skipped; keys: %d added%s"
        .formatted(
            rebuild.effect() == Operation.Effect.ADD ? "" : "dry run, nothing was changed; ",
            progress.added(),
            progress.known(),
            progress.lost().count(),
            progress.leftAlone(),
            progress.keys(),
            progress.unlisted() == 0
                ? ""
                : "; %d lines are not shown".formatted(progress.unlisted()));
  }
}
