package io.sealift.protocol.api;

import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot as users see it. Snapshots with the region's default key show no key.
 *
 * @param statusReason why a finished snapshot cannot be used
 * @param storedBytes the size of its files, which are compressed
 * @param digest the hash of the snapshot's plain bytes. During an import, the value comes from the
 *     client and is not verified yet
 * @param retentionDays 1 to 65536 days that the owner wants to keep the snapshot
 * @param imageIds the images that use the snapshot
 */
@RecordBuilder
public record SnapshotJson(
    SnapshotId snapshotId,
    RegionId region,
    String name,
    Status status,
    Optional<String> statusReason,
    long sizeBytes,
    long storedBytes,
    DiskDigest digest,
    String keyName,
    Optional<KeyReference> keyId,
    Optional<RegionId> sourceRegion,
    Optional<SnapshotId> sourceSnapshotId,
    Optional<String> description,
    Optional<Integer> retentionDays,
    List<ImageId> imageIds,
    CopyJobId jobId,
    Instant createdAt) {

  /** Whether the snapshot can be used. */
  public enum Status {
    CREATING,
    AVAILABLE,
    /** The region's agents cannot find their store. */
    UNREACHABLE,
    /** The snapshot's key is disabled or scheduled for deletion. */
    KEY_DISABLED,
    /** The region's key ring is missing, or lacks the snapshot's key. */
    KEY_MISSING,
    /** A file of the snapshot is missing or was altered. */
    DAMAGED,
    /**
     * The region's store does not have the snapshot, or an administrator has declared its key lost.
     */
    LOST;
  }
}
