package io.sealift.agent.snapshot;

import io.sealift.agent.kms.KeyWork;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.patch.OlderVersion;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import java.util.Optional;

/** Opens snapshots of this region as older versions. Safe for use by many threads. */
public record OlderSnapshots(CommittedSnapshots snapshots) {
  /** Returns the same snapshots. Uses of their data keys are recorded as part of this work. */
  public OlderSnapshots on(KeyWork work) {
    return new OlderSnapshots(snapshots.on(work));
  }

  /** Opens the older version of a disk with this geometry, if it has one. */
  public OlderVersion open(Optional<SnapshotId> base, SnapshotGeometry newer)
      throws FailureException {
    return base.isEmpty()
        ? OlderVersion.none()
        : OlderVersion.open(() -> snapshots.disk(base.get()), newer);
  }

  /**
   * Returns the secret for the keys of patches against this snapshot. A source that has only its
   * fingerprints gets told the secret, so that one opens no other patch.
   */
  public byte[] secret(SnapshotId base, PatchKind kind) throws StoreException, KmsException {
    return snapshots.hashes(base).secret(kind == PatchKind.SHARED ? "patch" : "survey");
  }
}
