package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.copy.DeltaBaseSelector;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.state.CopySourceOverride;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.TransferMode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Switches an unfinished target to another source. The target keeps its finished segments, because
 * its region has checked them against the digest.
 */
public record SourceFailover(DecisionContext context) implements Decider {
  /** The most copies that are considered as a source, to bound the time of one decision. */
  private static final int MAX_CANDIDATES = 200;

  /**
   * Switches a target to the best region that has copies of all its disks, and returns false if
   * none is reachable. The new source may bypass the target's hub, so that a faulty hub does not
   * cut off its sites.
   */
  public boolean switchToBest(TargetCopy target) {
    return switchToFirst(target, regions -> regions);
  }

  /**
   * Switches a target's source to the region after {@code currentSource}, round-robin in
   * alphabetical order. Used when the source or the target needs a software upgrade. It never
   * bypasses a hub or leaves an open source for a relayed one, because the target would keep that
   * route after its upgrade.
   *
   * @return false if no other region can be the source
   */
  public boolean switchToNext(TargetCopy target, RegionId currentSource) {
    Comparator<String> roundRobin =
        Comparator.<String, Boolean>comparing(name -> name.compareTo(currentSource.value()) < 0)
            .thenComparing(Comparator.naturalOrder());
    Predicate<RegionId> isRelayed =
        region -> roster().link(region, target.region()) == Reachability.RELAYED;
    return switchToFirst(
        target,
        regions ->
            regions
                .filter(region -> !isRelayed.test(region) || isRelayed.test(currentSource))
                .filter(region -> !region.equals(currentSource) && hasAgent(region))
                .filter(region -> HubRouting.isDirect(state(), region, target.region()))
                .sorted(Comparator.comparing(RegionId::value, roundRobin)));
  }

  private boolean switchToFirst(TargetCopy target, UnaryOperator<Stream<RegionId>> regionSelector) {
    List<List<Snapshot>> copies =
        target.snapshots().stream().map(disk -> candidates(target, disk)).toList();
    for (RegionId region :
        regionSelector.apply(copies.get(0).stream().map(Snapshot::region).distinct()).toList()) {
      List<Snapshot> sources =
          copies.stream()
              .flatMap(diskCopies ->
                  diskCopies.stream().filter(copy -> copy.region().equals(region)).limit(1))
              .toList();
      if (sources.size() == copies.size()) {
        // If the new route's setting forbids the target's transfer mode, use the setting's mode.
        TransferMode setting =
            policy().catalog().transfer(target.account(), region, target.region());
        boolean isAllowed = target.transfer().refusalUnder(setting).isEmpty();
        lifecycle()
            .onSourceChanged(
                assignSources(isAllowed ? target : target.withTransfer(setting), sources));
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the possible sources of a disk, the best first. It prefers, in this order: a region
   * with agents, a route that bypasses no hub, the target's own region, the better {@link
   * Reachability}, the oldest copy.
   */
  private List<Snapshot> candidates(TargetCopy target, SnapshotId id) {
    RegionId targetRegion = target.region();
    Snapshot disk = state().snapshot(id).orElseThrow();
    // Consider only the account's own copies: a shared image may not be copied across regions.
    return roster()
        .openFirst(() -> state().health().copiesOf(disk, Snapshot.Status.AVAILABLE), targetRegion)
        .filter(copy -> !target.reporter().distrusts(state(), copy.snapshotId()))
        .filter(copy -> copy.prepared().isPresent() && UnusableReason.of(state(), copy).isEmpty())
        .filter(copy -> !Restore.awaitsComparison(state(), copy.region()))
        .filter(copy -> !roster().isLinkDown(copy.region(), targetRegion))
        .limit(MAX_CANDIDATES)
        .sorted(
            Comparator.<Snapshot, Boolean>comparing(copy -> !hasAgent(copy.region()))
                .thenComparing(copy -> !HubRouting.isDirect(state(), copy.region(), targetRegion))
                .thenComparing(copy -> !copy.region().equals(targetRegion))
                .thenComparing(copy -> roster().link(copy.region(), targetRegion))
                .thenComparing(Snapshot::createdAt))
        .toList();
  }

  /**
   * Records in the journal which source snapshot each of the target's disks is copied from, and
   * returns the updated target.
   */
  TargetCopy assignSources(TargetCopy target, List<Snapshot> sources) {
    for (int i = 0; i < sources.size(); i++) {
      Snapshot disk = state().snapshot(target.snapshots().get(i)).orElseThrow();
      if (disk.committed().isEmpty()) {
        changes().put(withBaseForSource(target, i, disk.copiedFrom(sources.get(i).asSource())));
      }
    }
    List<SnapshotId> ids = sources.stream().map(Snapshot::snapshotId).toList();
    CopySourceOverride.HubCopy copy =
        new CopySourceOverride.HubCopy(
            ids,
            ids.stream()
                .flatMap(id -> state().images().usingSnapshot(id).stream())
                .distinct()
                .sorted()
                .toList(),
            sources.stream().map(Snapshot::keyReference).distinct().toList());
    TargetCopy changed =
        target
            .withHop(
                Optional.of(new CopySourceOverride(sources.get(0).region(), Optional.of(copy))))
            // Take the total size from the new source, because the old source may have reported a
            // wrong size.
            .withBytesTotal(state().segments().plainBytes(ids));
    changes().put(changed);
    return changed;
  }

  /**
   * Returns the disk with a newly selected base (the similar snapshot that its copy reuses),
   * because the copy's new source might lack the right to make a patch against the old base.
   * Returns it unchanged if it is not prepared yet, or if the base has the same digest. A repair
   * gets the damaged snapshot.
   *
   * @param position the index of the disk in its image
   */
  private Snapshot withBaseForSource(TargetCopy target, int position, Snapshot disk) {
    Optional<Snapshot> damaged = state().references().replacedBy(disk);
    if (damaged.isPresent()) {
      return disk.withBase(damaged.map(Snapshot::snapshotId));
    }
    boolean hasSameDigest =
        disk.base()
            .flatMap(state()::snapshot)
            .filter(base -> base.digest().equals(disk.digest()))
            .isPresent();
    return disk.prepared().isEmpty() || hasSameDigest
        ? disk
        : disk.withBase(new DeltaBaseSelector(state()).selectForCopy(target, position, disk));
  }

  /**
   * After an import has finished, looks for a base (a similar image to reuse) for each running copy
   * in the region that lacks one. The imported image may now qualify.
   */
  void onImportFinished(TargetCopy finishedImport) {
    for (TargetCopy copy :
        state()
            .references()
            .targetsIn(finishedImport.region())
            .filter(
                other -> !other.imported() && !(other.state() instanceof TargetState.Committing))
            .toList()) {
      boolean isChanged = false;
      for (int i = 0; i < copy.snapshots().size(); i++) {
        Snapshot disk = state().snapshot(copy.snapshots().get(i)).orElseThrow();
        Snapshot withBase = disk.base().isEmpty() ? withBaseForSource(copy, i, disk) : disk;
        changes().putIfChanged(withBase);
        isChanged |= !withBase.equals(disk);
      }
      if (isChanged) {
        lifecycle().onSourceChanged(copy);
      }
    }
  }

  /**
   * Switches the targets that copy from {@code broken} to another source, after a repair has
   * replaced that snapshot. Targets without another source fail.
   */
  void onSnapshotReplaced(SnapshotId broken) {
    for (TargetCopy copy : state().references().copiesOf(broken).distinct().toList()) {
      boolean readsBroken =
          copy.hubCopy().map(other -> other.disks().contains(broken)).orElse(true);
      if (readsBroken && (copy.awaitedHub().isPresent() || !switchToBest(copy))) {
        lifecycle()
            .fail(
                copy,
                FailureCode.SOURCE_CORRUPT,
                "source snapshot %s was damaged, and is repaired now".formatted(broken));
      }
    }
  }
}
