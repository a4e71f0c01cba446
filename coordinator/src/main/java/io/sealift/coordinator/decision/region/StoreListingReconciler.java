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
  private final CatalogEntryVerifier trust;
  private final CatalogEntryRestorer additions;

  private RebuildProgress tally;

  StoreListingReconciler(DecisionContext context, Operation operation) {
    this.context = context;
    this.operation = operation;

    this.trust =
        new CatalogEntryVerifier(context, operation.region(), (Operation.Rebuild) operation.kind());
    this.additions =
        new CatalogEntryRestorer(
            context, operation.region(), trust, line -> tally = tally().withNote(line));

    this.tally = ((Operation.Rebuild) operation.kind()).tally();
  }

  @Override
  public DecisionContext context() {
    return context;
  }

  RebuildProgress tally() {
    return tally;
  }

  /** Returns the rebuild with its progress so far. */
  Operation.Rebuild progress() {
    return ((Operation.Rebuild) operation.kind())
        .withTally(tally)
        .withAdopt(trust.adopt())
        .withFoundUnsigned(trust.foundUnsigned());
  }

  void page(ManifestPage page) {
    // No coordinator signs a key's owner, so a region could invent accounts. Create missing owners
    // only if the administrator trusts the region (--adopt all).
    page.keys().stream()
        .filter(key -> trust.adoptsAll() && key.region().equals(operation.region()))
        .flatMap(key -> key.owner().stream())
        .forEach(additions::account);
    tally = new KeyRingReconciler(changes()).page(tally, page);
    Map<SnapshotId, Runnable> inOrder = new TreeMap<>();
    page.snapshots().forEach(found -> inOrder.put(found.snapshotId(), () -> found(found)));
    page.problems()
        .forEach(
            problem ->
                inOrder.put(
                    problem.snapshotId(),
                    () -> problem(problem, problem.reason().by(operation.region()))));
    inOrder.forEach(
        (id, step) -> {
          if (tally.isNew(id)) {
            absent(uncompared().headMap(Snapshot.KIND + id));
            step.run();
            tally = tally.upTo(id);
          }
        });
  }

  void end() {
    absent(uncompared());
    if (Restore.awaitsComparison(state(), operation.region())) {
      endPartlyFinished();
    }
    if (PreexistingSnapshotsMarker.isIn(state(), operation.region())) {
      // Keep the marker, which stops rules from copying here, while unsigned snapshots await
      // adoption by an administrator. Otherwise their version numbers could be reused.
      if (trust.foundUnsigned()) {
        tally =
            tally.withLine(
                "the store stays unknown, and rules copy nothing to it: adopt its unsigned"
                    + " snapshots, or move them out of the store and rebuild again");
      } else {
        changes().remove(PreexistingSnapshotsMarker.KIND + operation.region());
      }
    }
    int count = tally.lost().count();
    for (SnapshotId id : tally.lost().unreported()) {
      state().snapshot(id).filter(Snapshot::isLost).ifPresent(this::takeOlderDisk);
      Optional<Snapshot> lost = state().snapshot(id).filter(snapshot -> !wasRepaired(snapshot));
      if (lost.isPresent()) {
        boolean mayBeUnread =
            UnreadableSnapshotsMarker.of(state(), operation.region())
                .need(lost.get().keyReference());
        tally =
            tally.withLine(
                words(lost.get())
                    + (mayBeUnread
                        ? " was not found, but may be a skipped snapshot: make its key usable"
                        : " is lost: the store does not have it"));
      } else {
        state()
            .snapshot(id)
            .filter(Snapshot::isLost)
            .ifPresent(old -> lifecycle().discard(old.region(), id));
        count--;
      }
    }
    tally = tally.withLost(new RebuildProgress.LostSnapshots(count, List.of()));
  }

  /**
   * Returns the snapshot records of all regions whose ids sort after the last compared snapshot.
   */
  private NavigableMap<String, Entity> uncompared() {
    NavigableMap<String, Entity> all = state().byPrefix(Snapshot.KIND);
    return tally.after().map(last -> all.tailMap(Snapshot.KIND + last, false)).orElse(all);
  }

  private void absent(Map<String, Entity> snapshots) {
    List<SnapshotId> ids =
        snapshots.values().stream()
            .map(Snapshot.class::cast)
            .filter(this::isHere)
            .map(Snapshot::snapshotId)
            .toList();
    // Look each snapshot up again, because ending a target also removes its other snapshots.
    ids.forEach(id -> state().snapshot(id).ifPresent(this::absent));
  }

  private void absent(Snapshot snapshot) {
    if (snapshot.status() != Snapshot.Status.CREATING) {
      lose(snapshot);
    } else if (snapshot.prepared().isPresent()) {
      giveUp(
          snapshot,
          FailureCode.STORE_FAILED,
          "its files are gone; it may have been cancelled after the backup");
    }
  }

  private void found(DiscoveredSnapshot found) {
    SnapshotId id = found.snapshotId();
    Optional<Snapshot> known = state().snapshot(id);
    if (known.filter(snapshot -> !isHere(snapshot)).isPresent()) {
      tally = tally.countLeftAlone(id, "it belongs to another region");
      return;
    }
    if (known.isEmpty() || (known.get().isLost() && known.get().committed().isEmpty())) {
      boolean hasAdvised = trust.foundUnsigned();
      Optional<String> refusal = additions.add(found);
      if (trust.foundUnsigned() && !hasAdvised) {
        tally = tally.withLine(trust.advice());
      }
      tally = refusal.isPresent() ? tally.countLeftAlone(id, refusal.get()) : tally.countAdded();
      if (refusal.isEmpty() && ((Operation.Rebuild) operation.kind()).automatic()) {
        holdNamesOf(id);
      }
    } else if (!known.get().digest().equals(found.digest())) {
      String reason = "its manifest has another digest than the catalogue";
      problem(
          new ManifestProblem(
              id,
              FailureCode.SOURCE_CORRUPT,
              new UntrustedText(reason),
              Optional.empty(),
              Optional.empty()),
          reason);
    } else if (isInterrupted(known.get())) {
      finish(known.get(), found);
    } else {
      tally = tally.countKnown();
      if (Restore.awaitsComparison(state(), operation.region())) {
        // Announce that these images may be read. If one was deleted after the backup was made,
        // agents still remember that revocation and would refuse its tickets.
        state()
            .images()
            .usingSnapshot(id)
            .forEach(image -> state().image(image).ifPresent(changes()::renewRights));
      }
      if (known.get().isLost()) {
        known
            .get()
            .damage()
            .ifPresentOrElse(
                harm -> health().markDamaged(known.get(), harm.reason()),
                () -> health().markIntact(known.get()));
        tally = tally.withNote("lost %s was found".formatted(words(known.get())));
      }
    }
    found
        .damage()
        .map(why -> why.by(operation.region()))
        .ifPresent(reason -> state().snapshot(id).ifPresent(disk -> damage(disk, reason)));
  }

  private void holdNamesOf(SnapshotId id) {
    state()
        .imagesOf(id)
        .map(image -> new UnconfirmedImageName(image.version().nameId(), operation.createdAt()))
        .filter(held -> state().find(held.key()).isEmpty())
        .toList()
        .forEach(changes()::put);
  }

  /** Completes a snapshot that was unfinished in the backup, from its manifest in the store. */
  private void finish(Snapshot snapshot, DiscoveredSnapshot found) {
    TargetCopy target = state().work().openTargetOf(snapshot.snapshotId()).orElseThrow();
    changes().put(snapshot.prepared(found.prepared()));
    if (!lifecycle().committed(target, List.of(found.committed()))) {
      giveUp(snapshot, FailureCode.INTERNAL, "its manifest does not fit the size of the disk");
      return;
    }
    tally = tally.countAdded();
    if (state().work().openTargetOf(snapshot.snapshotId()).isEmpty()) {
      tally = tally.withNote("%s was finished after the backup".formatted(words(snapshot)));
    }
  }

  /** Handles an unusable manifest. The caller must quote any agent's text in {@code reason}. */
  private void problem(ManifestProblem problem, String reason) {
    FailureCode code = problem.code();
    Optional<Snapshot> known = state().snapshot(problem.snapshotId()).filter(this::isHere);
    if (known.isEmpty() || (isInterrupted(known.get()) && code != FailureCode.SOURCE_GONE)) {
      known.ifPresent(
          snapshot ->
              giveUp(
                  snapshot,
                  code,
                  "it was finished after the backup, but cannot be read: " + reason));
      skip(problem, reason);
    } else if (known.get().status() == Snapshot.Status.CREATING) {
      tally = tally.countKnown();
    } else if (known.get().isLost()) {
      skip(problem, reason);
    } else {
      tally = tally.countKnown();
      if (code == FailureCode.SOURCE_GONE) {
        damage(known.get(), "its manifest is missing");
      } else if (code == FailureCode.SOURCE_CORRUPT) {
        damage(known.get(), reason);
      }
    }
  }

  private void skip(ManifestProblem problem, String reason) {
    String advice =
        new MissingKeyTracker(changes(), operation.region()).skipped(problem)
            ? "; put the newest key ring back, or run: sealift region accept-key-ring "
                + operation.region()
            : "";
    tally = tally.countLeftAlone(problem.snapshotId(), reason + advice);
    // Note the key, so that another rebuild starts once it is usable. Skip a key that is usable
    // already: that rebuild would start at once, and fail in the same way.
    problem
        .keyId()
        .filter(key -> !RebuildScheduler.isUsable(state(), key))
        .ifPresent(
            key ->
                changes()
                    .putIfChanged(
                        UnreadableSnapshotsMarker.of(state(), operation.region()).with(key)));
  }

  private void lose(Snapshot snapshot) {
    // If a damaged snapshot is missing, leave it DAMAGED: LOST snapshots get no automatic repair.
    // After a restore, however, mark it LOST, because its owner may have deleted it.
    boolean awaitsRepair =
        snapshot.status() == Snapshot.Status.DAMAGED
            && !Restore.awaitsComparison(state(), snapshot.region());
    if (snapshot.isLost() || awaitsRepair || isNewer(snapshot)) {
      return;
    }
    health().markLost(snapshot);
    tally = tally.withLost(tally.lost().with(snapshot.snapshotId()));
  }

  /** Replaces a lost snapshot with its predecessor from before a repair, if the store has it. */
  private void takeOlderDisk(Snapshot lost) {
    inSamePlace(lost)
        .filter(other -> state().images().usingSnapshot(other.snapshotId()).isEmpty())
        .findFirst()
        .ifPresent(older -> health().replace(lost.snapshotId(), older.snapshotId()));
  }

  private boolean wasRepaired(Snapshot snapshot) {
    return state().images().usingSnapshot(snapshot.snapshotId()).isEmpty()
        && inSamePlace(snapshot).findAny().isPresent();
  }

  /**
   * Returns the snapshots that this one has replaced or was replaced by in a repair. They share its
   * content, region and job id.
   */
  private Stream<Snapshot> inSamePlace(Snapshot snapshot) {
    return state()
        .health()
        .copiesOf(snapshot, Snapshot.Status.AVAILABLE)
        .filter(other -> isHere(other) && other.jobId().equals(snapshot.jobId()));
  }

  private void damage(Snapshot snapshot, String reason) {
    if (snapshot.status() == Snapshot.Status.AVAILABLE && !isNewer(snapshot)) {
      health().markDamaged(snapshot, reason);
      tally = tally.withLine("%s is damaged: %s".formatted(words(snapshot), reason));
    }
  }

  private void giveUp(Snapshot snapshot, FailureCode code, String reason) {
    if (isInterrupted(snapshot)) {
      TargetCopy target = state().work().openTargetOf(snapshot.snapshotId()).orElseThrow();
      giveUp(target, Optional.of(snapshot.snapshotId()), code, reason);
    }
  }

  private void giveUp(
      TargetCopy target, Optional<SnapshotId> missing, FailureCode code, String reason) {
    new InterruptedTargetCleanup(context).end(target, missing, code, reason);
    tally = tally.withLine("job %s failed: %s".formatted(target.jobId(), reason));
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
        giveUp(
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

  private boolean isHere(Snapshot snapshot) {
    return snapshot.region().equals(operation.region());
  }

  /** Whether the snapshot's target was still unfinished in a restored backup. */
  private boolean isInterrupted(Snapshot snapshot) {
    return snapshot.status() == Snapshot.Status.CREATING
        && Restore.awaitsComparison(state(), snapshot.region());
  }

  private String words(Snapshot snapshot) {
    return state()
        .imagesOf(snapshot.snapshotId())
        .findFirst()
        .map(Image::describe)
        .orElse("snapshot %s of account %s".formatted(snapshot.snapshotId(), snapshot.account()));
  }
}
