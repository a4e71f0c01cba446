package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.key.KeyRingReconciler;
import io.sealift.coordinator.decision.key.MissingKeyTracker;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RebuildProgress;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.ReportMessage.ManifestPage;
import io.sealift.protocol.message.UntrustedText;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reconciles the journal with one page of an agent's listing of its store, during a rebuild.
 * Finished targets become available, unknown snapshots with a trusted entry are added, and missing
 * ones are lost. No file is deleted. Confined to the engine's thread.
 */
final class StoreListingReconciler implements Decider {
  private final DecisionContext context;
  private final Operation operation;
  private final CatalogEntryVerifier verifier;
  private final CatalogEntryRestorer restorer;

  private RebuildProgress progress;

  StoreListingReconciler(DecisionContext context, Operation operation) {
    this.context = context;
    this.operation = operation;

    this.verifier =
        new CatalogEntryVerifier(context, operation.region(), (Operation.Rebuild) operation.kind());
    this.restorer =
        new CatalogEntryRestorer(
            context, operation.region(), verifier, line -> progress = progress().withNote(line));

    this.progress = ((Operation.Rebuild) operation.kind()).tally();
  }

  @Override
  public DecisionContext context() {
    return context;
  }

  RebuildProgress progress() {
    return progress;
  }

  /** Returns the rebuild with its progress so far. */
  Operation.Rebuild updatedRebuild() {
    return ((Operation.Rebuild) operation.kind())
        .withTally(progress)
        .withAdopt(verifier.idsToAdopt())
        .withFoundUnsigned(verifier.foundUnsigned());
  }

  void reconcilePage(ManifestPage page) {
    // No coordinator signs a key's owner, so a region could invent accounts. Create missing owners
    // only if the administrator trusts the region (--adopt all).
    page.keys().stream()
        .filter(key -> verifier.adoptsAll() && key.region().equals(operation.region()))
        .flatMap(key -> key.owner().stream())
        .forEach(restorer::ensureAccount);
    progress = new KeyRingReconciler(changes()).reconcilePage(progress, page);
    Map<SnapshotId, Runnable> stepsById = new TreeMap<>();
    page.snapshots()
        .forEach(discovered ->
            stepsById.put(discovered.snapshotId(), () -> reconcileDiscovered(discovered)));
    page.problems()
        .forEach(problem ->
            stepsById.put(
                problem.snapshotId(),
                () ->
                    reconcileProblem(problem, problem.reason().attributedTo(operation.region()))));
    stepsById.forEach((id, step) -> {
      if (progress.isNew(id)) {
        reconcileAbsent(uncompared().headMap(Snapshot.KIND + id));
        step.run();
        progress = progress.upTo(id);
      }
    });
  }

  void end() {
    reconcileAbsent(uncompared());
    if (Restore.awaitsComparison(state(), operation.region())) {
      endPartlyFinished();
    }
    if (PreexistingSnapshotsMarker.isIn(state(), operation.region())) {
      // Keep the marker, which stops rules from copying here, while unsigned snapshots await
      // adoption by an administrator. Otherwise their version numbers could be reused.
      if (verifier.foundUnsigned()) {
        progress =
            progress.withLine(
                "the store stays unknown, and rules copy nothing to it: adopt its unsigned"
                    + " snapshots, or move them out of the store and rebuild again");
      } else {
        changes().remove(PreexistingSnapshotsMarker.KIND + operation.region());
      }
    }
    int lostCount = progress.lost().count();
    for (SnapshotId id : progress.lost().unreported()) {
      state().snapshot(id).filter(Snapshot::isLost).ifPresent(this::restorePredecessor);
      Optional<Snapshot> lost = state().snapshot(id).filter(snapshot -> !wasRepaired(snapshot));
      if (lost.isPresent()) {
        boolean mayBeUnread =
            UnreadableSnapshotsMarker.of(state(), operation.region())
                .needsKey(lost.get().keyReference());
        progress =
            progress.withLine(
                describe(lost.get())
                    + (mayBeUnread
                        ? " was not found, but may be a skipped snapshot: make its key usable"
                        : " is lost: the store does not have it"));
      } else {
        state()
            .snapshot(id)
            .filter(Snapshot::isLost)
            .ifPresent(old -> lifecycle().discard(old.region(), id));
        lostCount--;
      }
    }
    progress = progress.withLost(new RebuildProgress.LostSnapshots(lostCount, List.of()));
  }

  /**
   * Returns the snapshot records of all regions whose ids sort after the last compared snapshot.
   */
  private NavigableMap<String, Entity> uncompared() {
    NavigableMap<String, Entity> snapshots = state().byPrefix(Snapshot.KIND);
    return progress
        .after()
        .map(last -> snapshots.tailMap(Snapshot.KIND + last, false))
        .orElse(snapshots);
  }

  private void reconcileAbsent(Map<String, Entity> snapshots) {
    List<SnapshotId> ids =
        snapshots.values().stream()
            .map(Snapshot.class::cast)
            .filter(this::isInRegion)
            .map(Snapshot::snapshotId)
            .toList();
    // Look each snapshot up again, because ending a target also removes its other snapshots.
    ids.forEach(id -> state().snapshot(id).ifPresent(this::reconcileAbsent));
  }

  private void reconcileAbsent(Snapshot snapshot) {
    if (snapshot.status() != Snapshot.Status.CREATING) {
      markLost(snapshot);
    } else if (snapshot.prepared().isPresent()) {
      failTarget(
          snapshot,
          FailureCode.STORE_FAILED,
          "its files are gone; it may have been cancelled after the backup");
    }
  }

  private void reconcileDiscovered(DiscoveredSnapshot discovered) {
    SnapshotId id = discovered.snapshotId();
    Optional<Snapshot> existing = state().snapshot(id);
    if (existing.filter(snapshot -> !isInRegion(snapshot)).isPresent()) {
      progress = progress.countSkipped(id, "it belongs to another region");
      return;
    }
    if (existing.isEmpty() || (existing.get().isLost() && existing.get().committed().isEmpty())) {
      boolean hasAdvised = verifier.foundUnsigned();
      Optional<String> refusal = restorer.add(discovered);
      if (verifier.foundUnsigned() && !hasAdvised) {
        progress = progress.withLine(verifier.advice());
      }
      progress =
          refusal.isPresent() ? progress.countSkipped(id, refusal.get()) : progress.countAdded();
      if (refusal.isEmpty() && ((Operation.Rebuild) operation.kind()).automatic()) {
        holdNamesOf(id);
      }
    } else if (!existing.get().digest().equals(discovered.digest())) {
      String reason = "its manifest has another digest than the catalogue";
      reconcileProblem(
          new ManifestProblem(
              id,
              FailureCode.SOURCE_CORRUPT,
              new UntrustedText(reason),
              Optional.empty(),
              Optional.empty()),
          reason);
    } else if (isInterrupted(existing.get())) {
      finish(existing.get(), discovered);
    } else {
      progress = progress.countKnown();
      if (Restore.awaitsComparison(state(), operation.region())) {
        // Announce that these images may be read. If one was deleted after the backup was made,
        // agents still remember that revocation and would refuse its tickets.
        state()
            .images()
            .usingSnapshot(id)
            .forEach(image -> state().image(image).ifPresent(changes()::renewRights));
      }
      if (existing.get().isLost()) {
        existing
            .get()
            .damage()
            .ifPresentOrElse(
                damage -> health().markDamaged(existing.get(), damage.reason()),
                () -> health().markIntact(existing.get()));
        progress = progress.withNote("lost %s was found".formatted(describe(existing.get())));
      }
    }
    discovered
        .damage()
        .map(cause -> cause.attributedTo(operation.region()))
        .ifPresent(reason -> state().snapshot(id).ifPresent(disk -> markDamaged(disk, reason)));
  }

  private void holdNamesOf(SnapshotId id) {
    state()
        .imagesOf(id)
        .map(image -> new UnconfirmedImageName(image.version().nameId(), operation.createdAt()))
        .filter(marker -> state().find(marker.key()).isEmpty())
        .toList()
        .forEach(changes()::put);
  }

  /** Completes a snapshot that was unfinished in the backup, from its manifest in the store. */
  private void finish(Snapshot snapshot, DiscoveredSnapshot discovered) {
    TargetCopy target = state().openWork().openTargetOf(snapshot.snapshotId()).orElseThrow();
    changes().put(snapshot.prepared(discovered.prepared()));
    if (!lifecycle().recordCommit(target, List.of(discovered.committed()))) {
      failTarget(snapshot, FailureCode.INTERNAL, "its manifest does not fit the size of the disk");
      return;
    }
    progress = progress.countAdded();
    if (state().openWork().openTargetOf(snapshot.snapshotId()).isEmpty()) {
      progress =
          progress.withNote("%s was finished after the backup".formatted(describe(snapshot)));
    }
  }

  /** Handles an unusable manifest. The caller must quote any agent's text in {@code reason}. */
  private void reconcileProblem(ManifestProblem problem, String reason) {
    FailureCode code = problem.code();
    Optional<Snapshot> existing = state().snapshot(problem.snapshotId()).filter(this::isInRegion);
    if (existing.isEmpty() || (isInterrupted(existing.get()) && code != FailureCode.SOURCE_GONE)) {
      existing.ifPresent(snapshot ->
          failTarget(
              snapshot, code, "it was finished after the backup, but cannot be read: " + reason));
      skip(problem, reason);
    } else if (existing.get().status() == Snapshot.Status.CREATING) {
      progress = progress.countKnown();
    } else if (existing.get().isLost()) {
      skip(problem, reason);
    } else {
      progress = progress.countKnown();
      if (code == FailureCode.SOURCE_GONE) {
        markDamaged(existing.get(), "its manifest is missing");
      } else if (code == FailureCode.SOURCE_CORRUPT) {
        markDamaged(existing.get(), reason);
      }
    }
  }

  private void skip(ManifestProblem problem, String reason) {
    String advice =
        new MissingKeyTracker(changes(), operation.region()).recordIfKeyMissing(problem)
            ? "; put the newest key ring back, or run: sealift region accept-key-ring "
                + operation.region()
            : "";
    progress = progress.countSkipped(problem.snapshotId(), reason + advice);
    // Note the key, so that another rebuild starts once it is usable. Skip a key that is usable
    // already: that rebuild would start at once, and fail in the same way.
    problem
        .keyId()
        .filter(key -> !RebuildScheduler.isUsable(state(), key))
        .ifPresent(key ->
            changes()
                .putIfChanged(UnreadableSnapshotsMarker.of(state(), operation.region()).with(key)));
  }

  private void markLost(Snapshot snapshot) {
    // If a damaged snapshot is missing, leave it DAMAGED: LOST snapshots get no automatic repair.
    // After a restore, however, mark it LOST, because its owner may have deleted it.
    boolean awaitsRepair =
        snapshot.status() == Snapshot.Status.DAMAGED
            && !Restore.awaitsComparison(state(), snapshot.region());
    if (snapshot.isLost() || awaitsRepair || isNewer(snapshot)) {
      return;
    }
    health().markLost(snapshot);
    progress = progress.withLost(progress.lost().with(snapshot.snapshotId()));
  }

  /** Replaces a lost snapshot with its predecessor from before a repair, if the store has it. */
  private void restorePredecessor(Snapshot lost) {
    repairCounterparts(lost)
        .filter(other -> state().images().usingSnapshot(other.snapshotId()).isEmpty())
        .findFirst()
        .ifPresent(predecessor -> health().replace(lost.snapshotId(), predecessor.snapshotId()));
  }

  private boolean wasRepaired(Snapshot snapshot) {
    return state().images().usingSnapshot(snapshot.snapshotId()).isEmpty()
        && repairCounterparts(snapshot).findAny().isPresent();
  }

  /**
   * Returns the snapshots that this one has replaced or was replaced by in a repair. They share its
   * content, region and job id.
   */
  private Stream<Snapshot> repairCounterparts(Snapshot snapshot) {
    return state()
        .health()
        .copiesOf(snapshot, Snapshot.Status.AVAILABLE)
        .filter(other -> isInRegion(other) && other.jobId().equals(snapshot.jobId()));
  }

  private void markDamaged(Snapshot snapshot, String reason) {
    if (snapshot.status() == Snapshot.Status.AVAILABLE && !isNewer(snapshot)) {
      health().markDamaged(snapshot, reason);
      progress = progress.withLine("%s is damaged: %s".formatted(describe(snapshot), reason));
    }
  }

  private void failTarget(Snapshot snapshot, FailureCode code, String reason) {
    if (isInterrupted(snapshot)) {
      TargetCopy target = state().openWork().openTargetOf(snapshot.snapshotId()).orElseThrow();
      failTarget(target, Optional.of(snapshot.snapshotId()), code, reason);
    }
  }

  private void failTarget(
      TargetCopy target, Optional<SnapshotId> missing, FailureCode code, String reason) {
    new InterruptedTargetCleanup(context).end(target, missing, code, reason);
    progress = progress.withLine("job %s failed: %s".formatted(target.jobId(), reason));
  }

  /**
   * Fails each target for which the store has the manifests of some disks, but not of all.
   * Committing targets are exempt, because the journal has the segment records needed to write
   * their remaining manifests.
   */
  private void endPartlyFinished() {
    for (TargetCopy target : state().references().targetsIn(operation.region()).toList()) {
      if (lifecycle().isPartlyCommitted(target)
          && !(target.state() instanceof TargetState.Committing)) {
        failTarget(
            target,
            Optional.empty(),
            FailureCode.STORE_FAILED,
            "the store has only some of its disks");
      }
    }
  }

  /** Whether the snapshot may have been finished after the agent listed the store. */
  private boolean isNewer(Snapshot snapshot) {
    return ((Operation.Rebuild) operation.kind()).newer().contains(snapshot.snapshotId());
  }

  private boolean isInRegion(Snapshot snapshot) {
    return snapshot.region().equals(operation.region());
  }

  /** Whether the snapshot's target was still unfinished in a restored backup. */
  private boolean isInterrupted(Snapshot snapshot) {
    return snapshot.status() == Snapshot.Status.CREATING
        && Restore.awaitsComparison(state(), snapshot.region());
  }

  private String describe(Snapshot snapshot) {
    return state()
        .imagesOf(snapshot.snapshotId())
        .findFirst()
        .map(Image::describe)
        .orElse("snapshot %s of account %s".formatted(snapshot.snapshotId(), snapshot.account()));
  }
}
