package io.sealift.protocol;

import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.digest.DiskDigest;
import java.util.Optional;

/**
 * One snapshot that a target will hold.
 *
 * @param digest the snapshot is committed only with these bytes
 * @param compressed whether the store may compress its blocks. Copies inherit it from the import
 * @param source where its blocks come from; empty for an import
 */
public record SnapshotPlan(
    SnapshotId snapshotId,
    SnapshotGeometry geometry,
    DiskDigest digest,
    boolean compressed,
    Optional<SourceSnapshot> source) {}
