package io.sealift.coordinator.job;

import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Garbage;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.coordinator.state.RebuildTally;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.ImageId;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.CommittedSnapshot;
import io.sealift.protocol.FoundSnapshot;
import io.sealift.protocol.ManifestProblem;
import io.sealift.protocol.ReportMessage.ManifestPage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adds the objects that agents find in a region's store to the journal: keys, and snapshots with an
 * image for each. Objects that the journal already has are not changed, except for lost snapshots
 * that were found again.
 */
record RebuildReports(Changes changes, Instant now) {
  void page(ManifestPage page, Optional<Operation> asked) {
    Optional<Operation> operation = rebuild(page.head().region().value(), asked);
    if (operation.isEmpty()) {
      changes.fence();
      return;
    }
    Operation.Rebuild rebuild = (Operation.Rebuild) operation.get().kind();
    RebuildTally tally = new KeyComparison(changes, now).page(rebuild, page);
    // Whether a snapshot is new depends on the tally before this page. The tally expects ids in
    // ascending order, but the page has two lists.
    RebuildTally before = tally;
    for (FoundSnapshot found : page.snapshots()) {
      if (before.isNew(found.snapshotId())) {
        tally = snapshot(operation.get(), rebuild, tally, found).upTo(found.snapshotId());
      }
    }
    for (ManifestProblem problem : page.problems()) {
      if (before.isNew(problem.snapshotId())) {
        tally =
            tally.withLeftAlone(problem.snapshotId(), problem.reason()).upTo(problem.snapshotId());
      }
    }
    if (!tally.equals(rebuild.tally())) {
      changes.put(operation.get().with(rebuild.with(tally)));
    }
  }

  /** Ends the operation after the last page. */
  void read(String region, Optional<Operation> asked) {
    Optional<Operation> operation = rebuild(region, asked);
    if (operation.isEmpty()) {
      changes.fence();
      return;
    }
    Operation.Rebuild rebuild = (Operation.Rebuild) operation.get().kind();
    changes.put(operation.get().succeeded(words(rebuild), now));
  }

  private static Optional<Operation> rebuild(String region, Optional<Operation> asked) {
    return asked
        .filter(operation -> operation.kind() instanceof Operation.Rebuild)
        .filter(operation -> operation.region().value().equals(region));
  }

  private static String words(Operation.Rebuild rebuild) {
    RebuildTally tally = rebuild.tally();
    return "%s %d snapshots with an image for each, and %d keys; %d snapshots were known, %d were"
            .formatted(
                rebuild.effect() == Effect.ADD ? "added" : "would add",
                tally.added(),
                tally.keys(),
                tally.known(),
                tally.leftAlone())
        + " skipped"
        + (tally.unlisted() == 0 ? "" : "; %d lines are not shown".formatted(tally.unlisted()));
  }

  private ClusterState state() {
    return changes.state();
  }

  private RebuildTally snapshot(
      Operation operation, Operation.Rebuild rebuild, RebuildTally tally, FoundSnapshot found) {
    SnapshotId id = found.snapshotId();
    Optional<Snapshot> known = state().snapshot(id);
    if (known.isPresent()) {
      return known.get().isLost()
          ? restored(rebuild, tally, known.get(), found)
          : tally.withKnown();
    }
    if (state().find(Garbage.key(id)).isPresent()) {
      return tally.withLeftAlone(id, "it is being deleted");
    }
    if (rebuild.effect() != Effect.ADD) {
      return tally.withAdded().withLine(line(rebuild, found));
    }
    add(operation, owner(rebuild, found), found);
    return tally.withAdded();
  }

  /**
   * Restores a snapshot that was given up with its region's store. The store has been found again.
   * A snapshot from an older backup also gets the digest of its manifest.
   */
  private RebuildTally restored(
      Operation.Rebuild rebuild, RebuildTally tally, Snapshot snapshot, FoundSnapshot found) {
    if (rebuild.effect() == Effect.ADD) {
      CommittedSnapshot manifest = snapshot.committed().orElse(found.committed());
      changes.put(snapshot.committed(manifest, snapshot.transferredBytes()).available());
      for (ImageId id : List.copyOf(state().images().madeOf(snapshot.snapshotId()))) {
        state()
            .image(id)
            .filter(image -> image.status() == Image.Status.LOST && isWhole(image))
            .ifPresent(image -> changes.put(image.with(Image.Status.AVAILABLE)));
      }
    }
    return tally
        .withKnown()
        .withLine("lost snapshot %s was found".formatted(snapshot.snapshotId()));
  }

  private boolean isWhole(Image image) {
    return image.snapshots().stream()
        .flatMap(id -> state().snapshot(id).stream())
        .allMatch(snapshot -> snapshot.status() == Snapshot.Status.AVAILABLE);
  }

  private void add(Operation operation, AccountId owner, FoundSnapshot found) {
    SnapshotId id = found.snapshotId();
    CopyJobId job = found.jobId().orElse(operation.operationId());
    changes.put(
        new Snapshot(
            id,
            operation.region(),
            owner,
            name(id),
            found.plan().geometry(),
            found.key(),
            Snapshot.Status.AVAILABLE,
            job,
            found.plan().source(),
            Optional.of(found.prepared()),
            Optional.empty(),
            0,
            Optional.of(found.committed()),
            now,
            id,
            Optional.empty()));
    Image image =
        new Image(
            imageId(id),
            operation.region(),
            owner,
            new Image.Attributes(name(id), Optional.of(origin(found)), Optional.empty(), Map.of()),
            Image.Status.AVAILABLE,
            found.key(),
            List.of(id),
            job,
            Optional.empty(),
            now);
    if (state().find(image.key()).isEmpty()) {
      changes.put(image);
    }
  }

  /**
   * A customer key names the owner of its snapshots. For all others, the owner is unknown, and the
   * administrator chose one.
   */
  private static AccountId owner(Operation.Rebuild rebuild, FoundSnapshot found) {
    return found.keyOwner().orElse(rebuild.owner());
  }

  private static String name(SnapshotId id) {
    return "rebuilt-" + id;
  }

  // The id of the image is derived from the snapshot, so a repeated rebuild does not create another
  // one.
  private static ImageId imageId(SnapshotId id) {
    return new ImageId(ImageId.PREFIX + id.value().substring(SnapshotId.PREFIX.length()));
  }

  private static String origin(FoundSnapshot found) {
    return found
        .plan()
        .source()
        .map(
            source ->
                "Rebuilt from its manifest. Job %s copied it from snapshot %s of region %s."
                    .formatted(
                        found.jobId().map(CopyJobId::value).orElse("-"),
                        source.snapshotId(),
                        source.region()))
        .orElse("Rebuilt from its manifest. It was imported.");
  }

  private static String line(Operation.Rebuild rebuild, FoundSnapshot found) {
    return "snapshot %s as image %s of account %s: %d bytes, key %s, %s"
        .formatted(
            found.snapshotId(),
            imageId(found.snapshotId()),
            owner(rebuild, found),
            found.plan().geometry().sizeBytes(),
            found.key(),
            found.jobId().map(job -> "copied by job " + job).orElse("imported"));
  }
}
