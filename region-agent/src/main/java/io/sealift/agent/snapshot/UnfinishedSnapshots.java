package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.SegmentStore;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.PreparedSnapshot;

/**
 * Opens snapshots of one region's store that are prepared but not yet committed, so that segments
 * can be written to them. Safe for use by many threads.
 */
public record UnfinishedSnapshots(
    RegionId region, SegmentStore store, KeyWrapper keyWrapper, SiteCaches caches) {
  /** Returns a copy of this object that writes the given context into key audit records. */
  public UnfinishedSnapshots on(KeyAuditContext auditContext) {
    return new UnfinishedSnapshots(region, store, keyWrapper.on(auditContext), caches);
  }

  /**
   * Unwraps the data key of a snapshot. The caller must close the result.
   *
   * @throws KmsException as {@link KeyWrapper#unwrap} does
   */
  public UnfinishedSnapshot open(PreparedSnapshot prepared, SnapshotGeometry geometry)
      throws KmsException {
    SnapshotId id = prepared.snapshotId();
    return new UnfinishedSnapshot(
        store,
        id,
        new SealContext(prepared.sealId(), geometry),
        keyWrapper.unwrap(
            prepared.wrappedKey(), new EncryptionContext(region, id, prepared.sealId())));
  }
}
