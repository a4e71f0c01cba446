package io.sealift.coordinator.policy;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.TransferMode;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A copy request that passed all checks.
 *
 * @param sourceImage empty when a single snapshot is copied
 * @param bytes plain bytes of the source's blocks that hold data; each target transfers them
 */
@RecordBuilder
public record CopyPlan(
    RequestToken token,
    RegionId sourceRegion,
    Optional<Image> sourceImage,
    List<Snapshot> sourceSnapshots,
    List<Target> targets,
    int priority,
    Optional<Long> maxBytesPerSecond,
    long bytes)
    implements CopyPlanBuilder.With {
  public CopyPlan {
    sourceSnapshots = List.copyOf(sourceSnapshots);
    targets = List.copyOf(targets);
  }

  /**
   * A target that passed all checks.
   *
   * @param retentionDays how long the owner wants to keep the copy of a snapshot
   * @param bases for each disk, the snapshot in the target region from which to reuse data; empty
   *     unless the request names a base
   * @param version the name and number that the copy gets; empty when copying a single snapshot, or
   *     if the copy has no name
   * @param existing the region's image of this version. The copy replaces a failed or lost one
   */
  public record Target(
      RegionId region,
      KeyReference keyReference,
      Image.Attributes attributes,
      Optional<Integer> retentionDays,
      TransferMode transfer,
      List<SnapshotId> bases,
      Optional<VersionId> version,
      Optional<Image> existing) {

    /** Whether the version is in the region already, so that nothing is copied. */
    public boolean isPresent() {
      return existing.filter(image -> !ImageVersions.isFailedOrLost(image)).isPresent();
    }

    public Target {
      bases = List.copyOf(bases);
    }
  }
}
