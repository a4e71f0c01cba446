package io.sealift.agent.store;

import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.util.Set;

/** Tells the store's garbage collection (the sweep) which files belong to a committed snapshot. */
public interface ReferencedFiles {
  /**
   * Returns the files that the manifest names.
   *
   * @throws StoreException with {@code STORE_FAILED} if the manifest cannot be parsed
   */
  Set<SegmentFileName> listedIn(byte[] manifest) throws StoreException;

  /** Whether the snapshot's manifest is authentic and complete. */
  boolean isManifestVerified(SnapshotId snapshot);
}
