package io.sealift.coordinator.policy.routing;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.CopySourceOverride;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the routes of copies through hubs. A region that has a hub fetches images only from that
 * hub.
 */
public final class HubRouting {
  /** The maximum number of hubs between a source and a target, which gives at most three hops. */
  private static final int MAX_HUBS = 2;

  private HubRouting() {}

  /**
   * Returns the hub between a source and a target. Empty if the target fetches directly from the
   * source.
   */
  public static Optional<RegionId> hubBetween(
      ClusterState state, RegionId source, RegionId target) {
    return RegionSettings.of(state, target)
        .via()
        .filter(hub -> !hub.equals(source) && !source.equals(target));
  }

  /**
   * Returns the hub that a job's new target must fetch from, if any. Empty for a repair job, which
   * has already chosen its source.
   */
  public static Optional<CopySourceOverride> sourceOverride(
      ClusterState state, CopyJob job, RegionId target) {
    if (job.kind() == JobKind.REPAIR) {
      return Optional.empty();
    }
    return job.sourceRegion()
        .flatMap(source -> hubBetween(state, source, target))
        .map(CopySourceOverride::waitingFor);
  }

  /**
   * Returns the route of a copy: from the nearest region that already has the disks, through any
   * hubs, to the target.
   */
  public static List<RegionId> route(ClusterState state, List<Snapshot> disks, RegionId target) {
    RegionId source = disks.get(0).region();
    List<RegionId> route =
        new ArrayList<>(
            hubBetween(state, source, target)
                .map(hub ->
                    copiesAtHub(state, hub, disks).isPresent()
                        ? List.of(hub)
                        : route(state, disks, hub))
                .orElse(List.of(source)));
    route.add(target);
    return route;
  }

  /**
   * Whether the target region may fetch directly from the source region, without a hub in between.
   */
  public static boolean isDirect(ClusterState state, RegionId source, RegionId target) {
    return hubBetween(state, source, target).isEmpty();
  }

  /**
   * Returns the hub's usable copies of these disks. Empty unless the hub has a copy of every disk.
   */
  public static Optional<List<Snapshot>> copiesAtHub(
      ClusterState state, RegionId hub, List<Snapshot> disks) {
    List<Snapshot> copies =
        disks.stream()
            .flatMap(disk ->
                state
                    .health()
                    .copiesOf(disk, Snapshot.Status.AVAILABLE)
                    .filter(copy ->
                        copy.region().equals(hub)
                            && copy.prepared().isPresent()
                            && UnusableReason.of(state, copy).isEmpty())
                    .min(Comparator.comparing(Snapshot::snapshotId))
                    .stream())
            .toList();
    return copies.size() == disks.size() ? Optional.of(copies) : Optional.empty();
  }

  /**
   * Whether a running copy, repair or seed import is bringing one of these disks to the hub. Other
   * imports with the same digest are ignored, because their digests are unverified.
   */
  public static boolean isInTransitToHub(ClusterState state, RegionId hub, List<Snapshot> disks) {
    Set<SnapshotId> origins = disks.stream().map(Snapshot::origin).collect(Collectors.toSet());
    return state
        .references()
        .targetsIn(hub)
        .filter(target -> target.account().equals(disks.get(0).account()))
        .flatMap(target -> target.snapshots().stream())
        .flatMap(id -> state.snapshot(id).stream())
        .anyMatch(disk -> origins.contains(disk.origin()));
  }

  /**
   * Refuses a copy to a region unless its hub has the disks, is receiving them, or is among the
   * request's targets ({@code requestedRegions}). The hub is not added automatically, because users
   * decide which regions get an image.
   *
   * @throws RefusedException with {@code NOT_AT_HUB}
   */
  public static void requireAtHub(
      ClusterState state,
      String field,
      List<Snapshot> disks,
      RegionId target,
      List<RegionId> requestedRegions) {
    Optional<RegionId> hubWithoutDisks =
        hubBetween(state, disks.get(0).region(), target)
            .filter(hub ->
                !requestedRegions.contains(hub)
                    && copiesAtHub(state, hub, disks).isEmpty()
                    && !isInTransitToHub(state, hub, disks));
    if (hubWithoutDisks.isPresent()) {
      throw new RefusedException(
          RefusalReason.NOT_AT_HUB, field, target, hubWithoutDisks.get(), hubWithoutDisks.get());
    }
  }

  /** Whether other regions fetch from this one. */
  public static boolean isHub(ClusterState state, RegionId region) {
    return !regionsBehind(state, region).isEmpty();
  }

  public static List<RegionId> regionsBehind(ClusterState state, RegionId hub) {
    return state.regions().stream()
        .filter(region -> RegionSettings.of(state, region).via().equals(Optional.of(hub)))
        .toList();
  }

  /**
   * Refuses cycles, and routes of more than three hops.
   *
   * @throws RefusedException with {@code INVALID}
   */
  public static void requireShortRoutes(ClusterState state) {
    for (RegionId region : state.regions()) {
      List<RegionId> chain =
          Stream.iterate(
                  Optional.of(region),
                  Optional::isPresent,
                  current -> current.flatMap(hop -> RegionSettings.of(state, hop).via()))
              .limit(MAX_HUBS + 2)
              .map(Optional::orElseThrow)
              .toList();
      if (chain.lastIndexOf(region) > 0) {
        throw RefusedException.invalid("via", region + " would fetch through itself");
      }
      if (chain.size() > MAX_HUBS + 1 && Set.copyOf(chain).size() == chain.size()) {
        throw RefusedException.invalid(
            "via",
            "would give %s, but a route has at most %d hubs"
                .formatted(
                    chain.stream().map(RegionId::value).collect(Collectors.joining(" via ")),
                    MAX_HUBS));
      }
    }
  }
}
