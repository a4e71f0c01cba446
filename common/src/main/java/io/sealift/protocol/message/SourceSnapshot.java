package io.sealift.protocol.message;

import io.sealift.model.DataKeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;

/** The source of a copied snapshot, and the region that holds it. */
public record SourceSnapshot(RegionId region, SnapshotId snapshotId, DataKeyId sealId) {}
