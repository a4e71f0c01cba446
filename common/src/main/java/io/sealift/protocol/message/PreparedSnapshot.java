package io.sealift.protocol.message;

import io.sealift.model.DataKeyId;
import io.sealift.model.SnapshotId;

/**
 * The result of preparing one target snapshot: the id of its sealed content, and its wrapped data
 * key.
 */
public record PreparedSnapshot(SnapshotId snapshotId, DataKeyId sealId, WrappedKey wrappedKey) {}
