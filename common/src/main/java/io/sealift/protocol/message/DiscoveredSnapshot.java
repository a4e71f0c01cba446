package io.sealift.protocol.message;

import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import java.util.Optional;

/**
 * A committed snapshot in a region's store, as its manifest describes it. The data key has
 * authenticated the manifest.
 *
 * @param key the key that wraps the data key
 * @param keyOwner owner of this key; empty for the region's own keys
 * @param damage one line for users, if a file is missing or has another length
 */
public record DiscoveredSnapshot(
    SnapshotGeometry geometry,
    DiskDigest digest,
    PreparedSnapshot prepared,
    KeyReference key,
    Optional<AccountId> keyOwner,
    CommittedSnapshot committed,
    SerializedCatalogEntry catalog,
    Optional<UntrustedText> damage) {
  public DiscoveredSnapshot {
    if (!prepared.snapshotId().equals(committed.snapshotId())) {
      throw new IllegalArgumentException("a manifest must describe one snapshot");
    }
    if (!committed.fits(geometry)) {
      throw new IllegalArgumentException("the manifest names more data than the disk can hold");
    }
  }

  public SnapshotId snapshotId() {
    return committed.snapshotId();
  }
}
