package io.sealift.coordinator.policy.routing;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.Optional;

/** Decides which regions of a replication rule the release of a version waits for. */
public final class AwaitedRegions {
  private AwaitedRegions() {}

  /** Returns the regions that must have a version before its release. */
  public static List<RegionId> of(ClusterState state, ReplicationRule rule) {
    return rule.required(state.regions()).stream()
        .filter(region -> !leavesOut(state, rule, region))
        .toList();
  }

  /**
   * Whether the region, or one of its hubs, has never joined, or has been absent for longer than
   * releases wait.
   */
  public static boolean leavesOut(ClusterState state, ReplicationRule rule, RegionId region) {
    return unjoinedOnRouteTo(state, region).isPresent()
        || RegionAbsence.onRouteTo(state, region)
            .anyMatch(
                absence -> absence.seconds(state) >= rule.maxWaitSeconds().orElse(Long.MAX_VALUE));
  }

  /**
   * Looks among this region and its hubs for a region that no machine has ever joined. Releases do
   * not wait for such a region, because it has no hosts yet.
   */
  public static Optional<RegionId> unjoinedOnRouteTo(ClusterState state, RegionId region) {
    boolean isAdded =
        Region.of(state, region)
            .filter(
                entity -> entity.status() == Region.Status.ADDED && entity.replacedAt().isEmpty())
            .isPresent();
    if (isAdded
        && RegionStore.of(state, region).isEmpty()
        && state.images().unorderedIn(region).noneMatch(Image::isFinished)) {
      return Optional.of(region);
    }
    return RegionSettings.of(state, region).via().flatMap(hub -> unjoinedOnRouteTo(state, hub));
  }

  /**
   * Whether a rule has started this copy, but neither its region nor a region behind it is
   * required.
   */
  public static boolean isOptionalCopy(ClusterState state, TargetId target) {
    return Version.isCopiedByRule(state, target)
        && state
            .job(target.jobId())
            .flatMap(CopyJob::imageVersion)
            .flatMap(version -> new ImageVersions(state, version.nameId()).rule())
            .filter(rule -> !servesRequired(state, rule, target.region()))
            .isPresent();
  }

  private static boolean servesRequired(ClusterState state, ReplicationRule rule, RegionId region) {
    return (rule.covers(region) && !rule.optional().contains(region))
        || HubRouting.regionsBehind(state, region).stream()
            .anyMatch(site -> servesRequired(state, rule, site));
  }
}
