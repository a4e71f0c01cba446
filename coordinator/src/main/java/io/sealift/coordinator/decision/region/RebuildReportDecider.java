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
  public void page(ManifestPage page, Optional<Operation> asked) {
    Optional<Operation> operation = asked.filter(found -> continues(found, page.after()));
    if (operation.isEmpty()) {
      changes().countFenced();
      return;
    }
    compare(operation.get(), comparison -> comparison.page(page));
  }

  /**
   * Ends the rebuild after the agent has sent the last page of its listing of the store. If a page
   * is missing, the task runs again.
   */
  public void read(ManifestsRead read, Optional<Operation> asked) {
    Optional<AgentTask> task = state().task(read.head().taskId());
    if (asked.filter(found -> continues(found, read.last())).isEmpty() || task.isEmpty()) {
      changes().countFenced();
      return;
    }
    Operation ended = compare(asked.get(), StoreListingReconciler::end);
    Operation.Rebuild rebuild = (Operation.Rebuild) ended.kind();
    List<String> unused =
        rebuild.adopt().stream().filter(id -> !id.equals(RecoveryApi.Rebuild.ALL)).toList();
    changes()
        .put(
            unused.isEmpty()
                ? ended.succeeded(words(rebuild), now())
                : ended.failed(
                    "no unsigned entry %s can be adopted: it has changed, or is in the catalogue already; %s"
                        .formatted(String.join(", ", unused), words(rebuild)),
                    now()));
    changes().remove(task.get().key());
    if (rebuild.effect() == Operation.Effect.ADD
        && (rebuild.tally().added() > 0 || Restore.awaitsComparison(state(), ended.region()))) {
      // Start a scrub, because records of damage may have been lost with the journal, and a rebuild
      // reads only manifests.
      new ScrubScheduler(context).startNow(ended.region());
    }
    new RestoreDecider(context).compared(ended);
  }

  /**
   * Whether the operation is a rebuild that has already compared all snapshots with ids up to
   * {@code last}.
   */
  private static boolean continues(Operation operation, Optional<SnapshotId> last) {
    return operation.kind() instanceof Operation.Rebuild rebuild
        && last.filter(rebuild.tally()::isNew).isEmpty();
  }

  /**
   * Runs one step of a {@link StoreListingReconciler}, and saves its progress. A dry run reports
   * the changes without applying them.
   */
  private Operation compare(Operation operation, Consumer<StoreListingReconciler> step) {
    Operation.Rebuild rebuild = (Operation.Rebuild) operation.kind();
    BatchChanges.Savepoint before = changes().savepoint();
    StoreListingReconciler comparison = new StoreListingReconciler(context, operation);
    step.accept(comparison);
    if (rebuild.effect() == Operation.Effect.TELL) {
      changes().undo(before);
    } else if ((comparison.tally().added() > rebuild.tally().added()
            || awaitsKey(operation.region()))
        && !rebuild.automatic()
        && Restore.of(state()).isEmpty()) {
      // Record a restore, so that rules release and delete nothing until an administrator confirms
      // it. The manifests just read do not say which versions were pinned or withdrawn. The step is
      // repeated after that, so that the versions which it finds belong to this restore.
      changes().undo(before);
      changes()
          .put(
              new Restore(
                  Restore.timeAfter(JournalRevision.journal(state()), now()),
                  state().regions().stream().sorted().toList(),
                  false,
                  FinishedRestore.highestVersion(state()),
                  Optional.empty()));
      return compare(operation, step);
    }
    Operation further = operation.withKind(comparison.progress());
    changes().putIfChanged(further);
    return further;
  }

  /**
   * Whether the region's store has snapshots that the journal does not know, and that a rebuild can
   * add only once their keys are usable again.
   */
  private boolean awaitsKey(RegionId region) {
    return PreexistingSnapshotsMarker.isIn(state(), region)
        && !UnreadableSnapshotsMarker.of(state(), region).keys().isEmpty();
  }

  private static String words(Operation.Rebuild rebuild) {
    RebuildProgress tally = rebuild.tally();
    return "%ssnapshots: %d added, %d known, %d lost, %d skipped; keys: %d added%s"
        .formatted(
            rebuild.effect() == Operation.Effect.ADD ? "" : "dry run, nothing was changed; ",
            tally.added(),
            tally.known(),
            tally.lost().count(),
            tally.leftAlone(),
            tally.keys(),
            tally.unlisted() == 0 ? "" : "; %d lines are not shown".formatted(tally.unlisted()));
  }
}
