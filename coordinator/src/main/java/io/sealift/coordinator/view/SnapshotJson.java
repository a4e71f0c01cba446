package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotProfile;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.ImageId;
import io.sealift.copy.KeyReference;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot as users see it. Snapshots with the region's default key show no key.
 *
 * @param retentionDays 1 to 65536 days that the owner wants to keep the snapshot
 * @param imageIds the images that use the snapshot
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record SnapshotJson(
    SnapshotId snapshotId,
    RegionId region,
    String name,
    Status status,
    long sizeBytes,
    long storedBytes,
    boolean encrypted,
    Optional<KeyReference> keyId,
    Optional<RegionId> sourceRegion,
    Optional<SnapshotId> sourceSnapshotId,
    Optional<String> description,
    Optional<Integer> retentionDays,
    List<ImageId> imageIds,
    CopyJobId jobId,
    Instant createdAt) {
  public SnapshotJson {
    imageIds = List.copyOf(imageIds);
  }

  /** Whether the snapshot can be used. */
  public enum Status {
    CREATING,
    AVAILABLE,
    /** The region's agents cannot find their store. */
    UNREACHABLE,
    /** A file of the snapshot is missing or was altered. */
    DAMAGED,
    /** The region's store does not have the snapshot. */
    LOST;

    static Status of(ClusterState state, Snapshot snapshot) {
      return switch (snapshot.status()) {
        case CREATING -> CREATING;
        case AVAILABLE -> RegionStore.isMissing(state, snapshot.region()) ? UNREACHABLE : AVAILABLE;
        case DAMAGED -> DAMAGED;
        case LOST -> LOST;
      };
    }
  }

  static SnapshotJson of(ClusterState state, Snapshot snapshot, long storedBytes) {
    SnapshotProfile profile = SnapshotProfile.of(state, snapshot.snapshotId());
    boolean encrypted = !snapshot.keyReference().equals(KeyReference.STORAGE);
    return new SnapshotJson(
        snapshot.snapshotId(),
        snapshot.region(),
        snapshot.name(),
        Status.of(state, snapshot),
        snapshot.geometry().sizeBytes(),
        storedBytes,
        encrypted,
        encrypted ? Optional.of(snapshot.keyReference()) : Optional.empty(),
        snapshot.source().map(source -> source.region()),
        snapshot.source().map(source -> source.snapshotId()),
        profile.description(),
        profile.retentionDays(),
        List.copyOf(state.images().madeOf(snapshot.snapshotId())),
        snapshot.jobId(),
        snapshot.createdAt());
  }
}
