package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.policy.copy.DiskIds;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.protocol.message.SourceSnapshot;
import java.time.Instant;
import java.util.Optional;

/** Converts a snapshot to the response fields of the ECS API. */
record SnapshotResponseMapper(ClusterState state, ProgressAggregator progress, Instant now) {
  static String status(ClusterState state, Snapshot snapshot) {
    if (snapshot.status() == Snapshot.Status.CREATING) {
      return "progressing";
    }
    return UnusableReason.of(state, snapshot).isPresent() ? "failed" : "accomplished";
  }

  static String usage(ClusterState state, Snapshot snapshot) {
    return SnapshotFilter.imageOf(state, snapshot).isPresent() ? "image" : "none";
  }

  /** Returns "data" if the snapshot is an image's second or later disk, and otherwise "system". */
  static String diskType(ClusterState state, Snapshot snapshot) {
    Optional<Image> image = SnapshotFilter.imageOf(state, snapshot);
    return image.isPresent() && image.get().snapshots().indexOf(snapshot.snapshotId()) > 0
        ? "data"
        : "system";
  }

  ResponseFields of(Snapshot snapshot) {
    SnapshotAttributes attributes = SnapshotAttributes.of(state, snapshot.snapshotId());
    Optional<TargetProgress> creationProgress = creationProgress(snapshot);
    boolean isAvailable = snapshot.status() == Snapshot.Status.AVAILABLE;
    boolean encrypted = SnapshotActions.isEncrypted(snapshot);
    int percent =
        isAvailable ? 100 : Math.min(99, creationProgress.map(TargetProgress::percent).orElse(0));
    ResponseFields fields =
        new ResponseFields()
            .put("SnapshotId", snapshot.snapshotId().value())
            .put("SnapshotName", snapshot.name())
            .put("Description", attributes.description().orElse(""))
            .put("RegionId", snapshot.region().value())
            .put("Status", status(state, snapshot))
            .put("Progress", percent + "%")
            .put("RemainTime", creationProgress.flatMap(TargetProgress::etaSeconds).orElse(0L))
            .put("CreationTime", snapshot.createdAt())
            .put("LastModifiedTime", snapshot.createdAt())
            .put("Encrypted", encrypted)
            .put("KMSKeyId", encrypted ? snapshot.keyReference().value() : "")
            .put("Usage", usage(state, snapshot))
            .put("SnapshotType", "user")
            .put("Category", "standard")
            .put("SourceDiskId", DiskIds.of(state, snapshot).orElse(""))
            .put(
                "SourceDiskSize",
                Long.toString(ImageResponseMapper.gibibytes(snapshot.geometry().sizeBytes())))
            .put("SourceDiskType", diskType(state, snapshot))
            .put("ResourceGroupId", attributes.resourceGroup().orElse(""))
            .put("Available", isAvailable && UnusableReason.of(state, snapshot).isEmpty())
            .put("InstantAccess", false)
            .put("ProductCode", "")
            .tags(attributes.tags());
    attributes.retentionDays().ifPresent(days -> fields.put("RetentionDays", days));
    snapshot.source().ifPresent(source -> putSource(fields, source));
    return fields;
  }

  private static void putSource(ResponseFields fields, SourceSnapshot source) {
    fields
        .put("SourceSnapshotId", source.snapshotId().value())
        .put("SourceRegionId", source.region().value());
  }

  private Optional<TargetProgress> creationProgress(Snapshot snapshot) {
    return snapshot.status() == Snapshot.Status.AVAILABLE
        ? Optional.empty()
        : state
            .target(new TargetId(snapshot.jobId(), snapshot.region()))
            .map(target -> progress.of(state, target, now));
  }
}
