package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.UnverifiedManifest;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureCode;
import io.sealift.model.digest.DiskDigest;

/**
 * A snapshot with its data key, and the manifest that was verified with this key. Closing wipes the
 * key.
 */
public record UnlockedSnapshot(Manifest manifest, DiskHashes hashes, DataKey dataKey)
    implements AutoCloseable {
  /** Unwraps the data key, and verifies the manifest with it. */
  static UnlockedSnapshot of(UnverifiedManifest unverified, KeyWrapper keyWrapper)
      throws StoreException, KmsException {
    UnverifiedManifest.StableFields head = unverified.head();
    DataKey dataKey =
        keyWrapper.unwrap(
            head.wrappedKey(),
            new EncryptionContext(head.region(), head.snapshotId(), head.sealId()));
    try {
      Manifest manifest = unverified.verify(dataKey);
      return new UnlockedSnapshot(manifest, manifest.openHashes(dataKey), dataKey);
    } catch (EnvelopeException e) {
      dataKey.close();
      String subject =
          e.code() == FailureCode.NEEDS_UPGRADE
              ? "snapshot %s in region %s ".formatted(head.snapshotId(), head.region())
              : "";
      throw new StoreException(e.code(), subject + e.getMessage(), e);
    }
  }

  /** Returns this snapshot if it has the expected digest. Otherwise closes it and throws. */
  UnlockedSnapshot require(DiskDigest digest) throws StoreException {
    if (!hashes.digest().equals(digest)) {
      close();
      throw new StoreException(
          FailureCode.SOURCE_CORRUPT,
          "snapshot %s does not match its digest".formatted(manifest.snapshotId()));
    }
    return this;
  }

  @Override
  public void close() {
    dataKey.close();
  }
}
