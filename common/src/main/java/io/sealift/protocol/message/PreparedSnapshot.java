package io.sealift.protocol.message;

import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;

/** The result of preparing one target snapshot: its wrapped data key, and that key's id. */
public record PreparedSnapshot(SnapshotId snapshotId, SealId sealId, WrappedKey wrappedKey) {}
