package io.sealift.agent.kms;

import io.sealift.agent.envelope.Manifest;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StoreId;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Binds a wrapped key to one region and one use. It can be unwrapped only with an equal context.
 * The first line of {@code text} names the kind of secret, so that a data key cannot be requested
 * as a VM disk's passphrase, which is handed to hosts.
 *
 * @param resource the id of the snapshot or the VM's disk
 */
public record EncryptionContext(RegionId region, String resource, String text) {
  /**
   * Creates the context that binds a wrapped data key to its region and snapshot, so that it cannot
   * be unwrapped for another one.
   *
   * @param sealId the id of the data key
   */
  public EncryptionContext(RegionId region, SnapshotId snapshotId, SealId sealId) {
    this(
        region,
        snapshotId.value(),
        "sealift/1/context\nregion=%s\nsnapshot=%s\nseal=%s\n"
            .formatted(region, snapshotId, sealId));
  }

  public static EncryptionContext of(Manifest manifest) {
    return new EncryptionContext(manifest.region(), manifest.snapshotId(), manifest.sealId());
  }

  public static EncryptionContext ofPassphrase(
      RegionId region, AccountId account, UUID diskId, AccountId owner, String name) {
    return new EncryptionContext(
        region,
        diskId.toString(),
        "sealift/1/vm-disk\nregion=%s\naccount=%s\ndisk=%s\nimage=%s/%s\n"
            .formatted(region, account, diskId, owner, name));
  }

  /**
   * Returns the context for wrapping the data key that encrypts the agent's saved copy of the
   * site's view. It binds that key to the region and store.
   */
  public static EncryptionContext ofState(RegionId region, StoreId store) {
    return new EncryptionContext(
        region,
        "the saved view",
        "sealift/1/agent-state\nregion=%s\nstore=%s\n".formatted(region, store));
  }

  /** The context as bytes. Ids contain no line feed, so two contexts never have the same bytes. */
  public byte[] canonicalBytes() {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
