package io.sealift.protocol.message;

import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;

/**
 * Identifies the snapshot from which a copy reads.
 *
 * @param sealId the id of that snapshot's data key
 */
public record SourceSnapshot(RegionId region, SnapshotId snapshotId, SealId sealId) {}
