package io.sealift.protocol.message;

import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import java.util.Optional;

/**
 * One snapshot that a target will hold.
 *
 * @param digest the expected digest; the snapshot is committed only if its content matches
 * @param compressed whether the store may compress its blocks. Copies inherit it from the import
 * @param source where its blocks come from; empty for an import
 */
public record SnapshotPlan(
    SnapshotId snapshotId,
    SnapshotGeometry geometry,
    DiskDigest digest,
    boolean compressed,
    Optional<SourceSnapshot> source) {}
