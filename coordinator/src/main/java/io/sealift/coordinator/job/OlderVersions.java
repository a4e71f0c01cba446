package io.sealift.coordinator.job;

import io.sealift.coordinator.rules.CopyPlan;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.ImageIndex.Relation;
import io.sealift.coordinator.state.ImageIndex.Stage;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Unusable;
import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.Transfer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the disk in a target region that probably shares the most blocks with a disk to copy. A bad
 * choice costs time, but the copy is the same.
 */
public record OlderVersions(ClusterState state) {
  /** How many images or snapshots are compared, so that a decision takes no longer with more. */
  private static final int MAX_CANDIDATES = 200;

  /**
   * A disk that will be copied to another region.
   *
   * @param ofImage whether an image is copied, and not a single snapshot
   * @param position the disk's position in the image
   * @param name the name of the copy
   */
  record Disk(
      AccountId account,
      RegionId target,
      boolean ofImage,
      int position,
      String name,
      SnapshotId source,
      SnapshotGeometry geometry) {}

  /** Returns the best older version for one disk of a target, or empty if there is none. */
  Optional<SnapshotId> best(TargetCopy target, int position, Snapshot copy) {
    return copy.source()
        .filter(source -> !source.region().equals(target.region()))
        .filter(source -> target.transfer() != Transfer.FULL)
        .flatMap(
            source ->
                best(
                    new Disk(
                        target.account(),
                        target.region(),
                        target.imageId().isPresent(),
                        position,
                        name(copy),
                        source.snapshotId(),
                        copy.geometry())));
  }

  /**
   * Returns the older version of a disk that is imported: the one that the request named, or the
   * best one. Empty if there is none.
   */
  public Optional<SnapshotId> ofImport(TargetCopy target, int position, Snapshot disk) {
    return disk.base()
        .filter(named -> state.snapshot(named).isPresent())
        .or(
            () ->
                best(
                    new Disk(
                        target.account(),
                        target.region(),
                        true,
                        position,
                        name(disk),
                        disk.snapshotId(),
                        disk.geometry())));
  }

  /** Returns the older version that each disk of a planned copy would use. */
  public List<SnapshotId> planned(AccountId account, CopyPlan plan, CopyPlan.Target target) {
    if (!target.bases().isEmpty()
        || target.transfer() == Transfer.FULL
        || target.region().equals(plan.sourceRegion())) {
      return target.bases();
    }
    List<Snapshot> sources = plan.sourceSnapshots();
    return IntStream.range(0, sources.size())
        .mapToObj(
            position ->
                new Disk(
                    account,
                    target.region(),
                    plan.sourceImage().isPresent(),
                    position,
                    target.attributes().name(),
                    sources.get(position).snapshotId(),
                    sources.get(position).geometry()))
        .flatMap(disk -> best(disk).stream())
        .toList();
  }

  /**
   * Returns the disk that has a common origin with the one to copy, then the most similar name,
   * then the same size, and is the newest.
   */
  private Optional<SnapshotId> best(Disk disk) {
    Set<SnapshotId> origins = origins(disk.source());
    return candidates(disk)
        .filter(candidate -> isUsable(candidate, disk))
        .max(
            Comparator.<Snapshot, Boolean>comparing(
                    candidate ->
                        origins(candidate.snapshotId()).stream().anyMatch(origins::contains))
                .thenComparing(candidate -> commonStart(name(candidate), disk.name()))
                .thenComparing(
                    candidate -> candidate.geometry().sizeBytes() == disk.geometry().sizeBytes())
                .thenComparing(Snapshot::createdAt)
                .thenComparing(Snapshot::snapshotId))
        .map(Snapshot::snapshotId);
  }

  private Stream<Snapshot> candidates(Disk disk) {
    if (!disk.ofImage()) {
      return state.snapshots().newest(disk.account(), disk.target()).stream().limit(MAX_CANDIDATES);
    }
    return state
        .images()
        .seenBy(disk.account(), disk.target(), Set.of(Relation.OWN), Set.of(Stage.AVAILABLE))
        .stream()
        .limit(MAX_CANDIDATES)
        .filter(image -> image.snapshots().size() > disk.position())
        .flatMap(image -> state.snapshot(image.snapshots().get(disk.position())).stream());
  }

  private boolean isUsable(Snapshot candidate, Disk disk) {
    return candidate.region().equals(disk.target())
        && candidate.account().equals(disk.account())
        && candidate.status() == Snapshot.Status.AVAILABLE
        && candidate.geometry().hasSameBlocksAs(disk.geometry())
        && Unusable.ofAccess(state, candidate).isEmpty();
  }

  /** A snapshot, and the one that it was copied from. */
  private Set<SnapshotId> origins(SnapshotId id) {
    return state
        .snapshot(id)
        .flatMap(Snapshot::source)
        .map(
            source -> source.snapshotId().equals(id) ? Set.of(id) : Set.of(id, source.snapshotId()))
        .orElse(Set.of(id));
  }

  /** Returns the name of the image that uses the disk, or the disk's own name. */
  private String name(Snapshot snapshot) {
    return state.images().madeOf(snapshot.snapshotId()).stream()
        .flatMap(id -> state.image(id).stream())
        .map(image -> image.attributes().name())
        .findFirst()
        .orElse(snapshot.name());
  }

  private static int commonStart(String one, String other) {
    int length = 0;
    while (length < Math.min(one.length(), other.length())
        && one.charAt(length) == other.charAt(length)) {
      length++;
    }
    return length;
  }
}
