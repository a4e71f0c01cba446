package io.sealift.coordinator.job;

import io.sealift.coordinator.rules.CopyPlan;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Unusable;
import io.sealift.coordinator.state.VersionId;
import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.Transfer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the disk in a target region that probably shares the most blocks with a disk to copy. A bad
 * choice costs time, but the copy is the same.
 */
public record OlderVersions(ClusterState state) {
  /** How many versions or snapshots are compared, so that a decision takes no longer with more. */
  private static final int MAX_CANDIDATES = 200;

  /**
   * A disk that will be copied to another region.
   *
   * @param versions the versions of the copy and of its source; none for a single snapshot
   * @param position the disk's position in the image
   * @param content the disk, or another one with the same plain bytes
   */
  private record Disk(
      AccountId account,
      RegionId target,
      List<VersionId> versions,
      int position,
      Snapshot content) {}

  /** Returns the best older version for one disk of a target, or empty if there is none. */
  Optional<SnapshotId> best(TargetCopy target, int position, Snapshot copy) {
    return copy.source()
        .filter(source -> !source.region().equals(target.region()))
        .filter(source -> target.transfer() != Transfer.FULL)
        .flatMap(source -> best(disk(target, position, copy)));
  }

  /**
   * Returns the older version of a disk that is imported: the one that the request named, or the
   * best one. Empty if there is none, or if the import must send all blocks.
   */
  public Optional<SnapshotId> ofImport(TargetCopy target, int position, Snapshot disk) {
    return disk.base()
        .filter(named -> state.snapshot(named).isPresent())
        .or(() -> best(disk(target, position, disk)))
        .filter(base -> target.transfer() != Transfer.FULL);
  }

  private Disk disk(TargetCopy target, int position, Snapshot disk) {
    Optional<Image> image = target.image(state);
    Optional<Image> source =
        image.flatMap(Image::source).flatMap(found -> state.image(found.imageId()));
    return new Disk(
        target.account(),
        target.region(),
        Stream.concat(image.stream(), source.stream()).map(Image::version).distinct().toList(),
        position,
        disk);
  }

  /** Returns the older version that each disk of a planned copy would use. */
  public List<SnapshotId> planned(AccountId account, CopyPlan plan, CopyPlan.Target target) {
    if (!target.bases().isEmpty()
        || target.transfer() == Transfer.FULL
        || target.region().equals(plan.sourceRegion())) {
      return target.bases();
    }
    List<Snapshot> sources = plan.sourceSnapshots();
    List<VersionId> versions =
        Stream.concat(target.version().stream(), plan.sourceImage().map(Image::version).stream())
            .distinct()
            .toList();
    return IntStream.range(0, sources.size())
        .mapToObj(
            position ->
                new Disk(account, target.region(), versions, position, sources.get(position)))
        .flatMap(disk -> best(disk).stream())
        .toList();
  }

  /**
   * Returns a copy of the same import, or else the nearest version of the same name. An unrelated
   * disk is never used.
   */
  private Optional<SnapshotId> best(Disk disk) {
    Snapshot content = disk.content();
    return Stream.<Supplier<Stream<Snapshot>>>of(
            () -> state.health().equalTo(content, Snapshot.Status.AVAILABLE).limit(MAX_CANDIDATES),
            () ->
                disk.versions().isEmpty()
                    ? sameName(disk)
                    : disk.versions().stream().flatMap(version -> nearest(disk, version)))
        .flatMap(
            candidates ->
                candidates
                    .get()
                    .filter(candidate -> isUsable(candidate, disk))
                    .findFirst()
                    .stream())
        .findFirst()
        .map(Snapshot::snapshotId);
  }

  private Stream<Snapshot> sameName(Disk disk) {
    String name = disk.content().name();
    return state.snapshots().newest(disk.account(), disk.target()).stream()
        .limit(MAX_CANDIDATES)
        .filter(candidate -> !name.isEmpty() && candidate.name().equals(name));
  }

  /** Of two versions that are equally near, the older one is first. */
  private Stream<Snapshot> nearest(Disk disk, VersionId version) {
    FamilyVersions family = new FamilyVersions(state, version.family());
    return state
        .families()
        .numbers(version.family())
        .dropWhile(number -> number > version.number() + MAX_CANDIDATES / 2)
        .limit(MAX_CANDIDATES)
        .sorted(
            Comparator.<Integer, Integer>comparing(number -> Math.abs(number - version.number()))
                .thenComparing(Comparator.naturalOrder()))
        .flatMap(number -> family.in(version.family().version(number), disk.target()).stream())
        .filter(image -> image.snapshots().size() > disk.position())
        .flatMap(image -> state.snapshot(image.snapshots().get(disk.position())).stream());
  }

  private boolean isUsable(Snapshot candidate, Disk disk) {
    return candidate.region().equals(disk.target())
        && candidate.account().equals(disk.account())
        && candidate.status() == Snapshot.Status.AVAILABLE
        && candidate.geometry().hasSameBlocksAs(disk.content().geometry())
        && Unusable.ofAccess(state, candidate).isEmpty();
  }
}
