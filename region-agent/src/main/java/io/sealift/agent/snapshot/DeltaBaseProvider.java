package io.sealift.agent.snapshot;

import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import java.util.Optional;

/**
 * Opens snapshots of this region as delta bases: the older versions that a transfer reuses. Safe
 * for use by many threads.
 */
public record DeltaBaseProvider(CommittedSnapshots snapshots) {
  /** Returns a copy of this provider that writes the given context into key audit records. */
  public DeltaBaseProvider on(KeyAuditContext auditContext) {
    return new DeltaBaseProvider(snapshots.on(auditContext));
  }

  /**
   * Opens {@code base}, if present, as the delta base for a disk with the geometry {@code
   * geometry}.
   *
   * @throws FailureException only in an outage, with {@code STORE_UNAVAILABLE} or {@code
   *     KEY_SERVICE_UNAVAILABLE}
   */
  public DeltaBase open(Optional<SnapshotId> base, SnapshotGeometry geometry)
      throws FailureException {
    return base.isEmpty()
        ? DeltaBase.none()
        : DeltaBase.open(snapshots.time(), () -> snapshots.disk(base.get()), geometry);
  }

  /**
   * Returns the secret from which the keys of patches against {@code base} are derived. It comes
   * from that snapshot's hashes, and differs for each {@link PatchKind}: a fingerprint exchange
   * reveals its secret to the source, which must stay unable to decrypt shared patches.
   *
   * @throws StoreException with {@code SOURCE_GONE} or {@code SOURCE_CORRUPT} if the snapshot is
   *     deleted or damaged
   * @throws KmsException if its data key cannot be unwrapped
   */
  public byte[] secret(SnapshotId base, PatchKind kind) throws StoreException, KmsException {
    return snapshots.hashes(base).secret(kind == PatchKind.SHARED ? "patch" : "survey");
  }
}
