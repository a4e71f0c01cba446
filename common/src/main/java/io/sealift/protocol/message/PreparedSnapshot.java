package io.sealift.protocol.message;

import io.sealift.model.DataKeyId;
import io.sealift.model.SnapshotId;

/** The result of preparing one target snapshot: its wrapped data key, and that key's id. */
public record PreparedSnapshot(SnapshotId snapshotId, DataKeyId sealId, WrappedKey wrappedKey) {}
